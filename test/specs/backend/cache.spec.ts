import { trade, transaction } from "../../../src";
import { Backend, Transform } from "../../../src/backend/backend";
import { CachedKeys } from "../../../src/backend/cachedKeys";
import { dataStoreBackend } from "../../../src/backend/dataStore";
import { KeyInfo } from "../../../src/platform/platform";
import { Server } from "../../../kit/cloud/server";
import { withServer } from "../../../kit/cloud/simulate";
import { Switches } from "../../../kit/cloud/switches";
import { World } from "../../../kit/cloud/world";
import { failureOf, must, same } from "../assertions";
import { Game, KEY, playWith, SETTLE_SECONDS } from "../game";

const CACHES = ["off", "inOrder", "lateReplaces"] as const;

/** Takes 5 if they are there, and reports what it has found. */
const withdraw: Transform<number> = (value) => {
	const coins = (value ?? 0) as number;
	return coins >= 5
		? { write: coins - 5, userIds: [7], metadata: { team: "red" }, report: coins }
		: { report: coins };
};

function withBank(switches: Partial<Switches>, body: (bank: Backend, world: World, server: Server) => void): void {
	withServer({ profile: "near", switches }, (server, world) => {
		world.store("Bank").set("k", 1);
		server.run(() => body(dataStoreBackend({ platform: server.platform, store: "Bank" }), world, server));
	});
}

/** The requests that have left the server. */
function requests(world: World, since: number): string {
	const sent = world.trace.select({ service: "DataStore", since }).filter(({ outcome }) => outcome !== "cached");
	return sent.map(({ op }) => op).join();
}

function withTwo(updateCache: Switches["updateCache"], body: (one: Game, other: Game, world: World) => void): void {
	playWith({ profile: "near", switches: { updateCache } }, (one, world) => {
		const other = new Game(world).attach();
		world.wait(SETTLE_SECONDS);
		body(one, other, world);
	});
}

export = () => {
	for (const updateCache of CACHES) {
		describe(`rule 0.4: no result relies on Roblox's cached copy of a key (cache: ${updateCache})`, () => {
			for (const earlier of ["read", "update", "another backend", "the game"]) {
				it(`update writes on the newest value although an older one was cached by: ${earlier}`, () =>
					withBank({ updateCache }, (bank, world, { platform }) => {
						if (earlier === "read") bank.read("k", true);
						else if (earlier === "update") bank.update("k", withdraw);
						else if (earlier === "the game") platform.dataStores.GetDataStore("Bank").GetAsync("k");
						else dataStoreBackend({ platform, store: "Bank", scope: "global" }).read("k", false);
						world.store("Bank").set("k", 8);
						const { wrote, report, mayHaveWritten } = bank.update("k", withdraw).unwrap();
						same(`${wrote} ${report} ${mayHaveWritten}`, "true 8 nil", "the answer");
						same(world.store("Bank").get("k"), 3, "what is left");
					}));
			}

			it("a cancelled update reports the stored value, not the cached one, and writes nothing", () =>
				withBank({ updateCache }, (bank, world) => {
					bank.read("k", true);
					world.store("Bank").set("k", 2);
					const { wrote, report, mayHaveWritten } = bank.update("k", withdraw).unwrap();
					same(`${wrote} ${report} ${mayHaveWritten}`, "false 2 false", "the answer");
				}));

			it("update finds a key that was created after being cached as missing or removed", () =>
				withBank({ updateCache, cacheMissing: true }, (bank, world) => {
					bank.read("new", true);
					bank.remove!("k");
					for (const key of ["new", "k"]) {
						world.store("Bank").set(key, 5);
						must(bank.update(key, withdraw).unwrap().wrote, `${key} is not written`);
					}
				}));

			it("update succeeds if its transform throws only on the outdated cached value", () =>
				withBank({ updateCache }, (bank, world) => {
					bank.read("k", true);
					world.store("Bank").set("k", 8);
					bank.update("k", (value, info) =>
						value === 1 ? error("too old") : withdraw(value, info),
					).unwrap();
				}));

			it("update sees the newest value after a slow read has put an older one in the cache", () =>
				withBank({ updateCache }, (bank, world, server) => {
					const late = { op: "GetAsync", effect: "delay", stage: "respond", seconds: 6, count: 1 } as const;
					world.faults.add({ service: "DataStore", ...late });
					server.spawn(() => bank.read("k", true));
					server.task.wait(1);
					bank.update("k", () => ({ write: 8, userIds: [], metadata: {}, report: 0 })).unwrap();
					server.task.wait(5.5);
					same(bank.update("k", withdraw).unwrap().report, 8, "what it has found");
				}));

			it("update returns a retryable error if it cancels on a cached value and cannot reread the key", () =>
				withBank({ updateCache }, (bank, world) => {
					bank.read("k", true);
					world.faults.add({ service: "DataStore", op: "GetAsync", effect: "failBefore" });
					same(failureOf(bank.update("k", withdraw)).retryable, true, "retryable");
				}));

			it("update makes no extra read if it writes, or if the key cannot be cached", () =>
				withBank({ updateCache }, (bank, world, server) => {
					bank.update("k", withdraw).unwrap();
					server.task.wait(4.1);
					bank.update("k", withdraw).unwrap();
					bank.update("k", () => ({ write: 8, userIds: [], metadata: {}, report: 0 })).unwrap();
					same(requests(world, 0), "UpdateAsync, UpdateAsync, UpdateAsync", "the requests");
				}));

			it("load and restoreAt succeed after peek has cached a lock that another server then released", () =>
				withTwo(updateCache, (one, other, world) => {
					for (const call of ["load", "restoreAt"]) {
						const held = one.load();
						other.run(() => other.driver.peek(KEY)).unwrap();
						one.release(held).unwrap();
						if (call === "load") other.release(other.load()).unwrap();
						else other.run(() => other.driver.restoreAt(KEY, world.cloudTime())).unwrap();
					}
				}));

			it("a lockless save succeeds after fetch has cached a lock that another server then released", () =>
				withTwo(updateCache, (one, other) => {
					const held = one.load("Guild");
					const guild = other.run(() => other.driver.lockless("Guild")).unwrap();
					other.run(() => guild.fetch());
					one.release(held).unwrap();
					other.run(() => guild.increment("coins", 1)).unwrap();
					other.save(guild).unwrap();
					same(one.coins("Guild"), 1, "the coins");
				}));

			it("a transaction that waits for another server's transaction on a key commits within 2 s of it", () =>
				withTwo(updateCache, (one, other, world) => {
					const started = [one, other].map((host, index) => {
						const { profile } = host.join(index + 1);
						const guild = host.run(() => host.driver.lockless("Guild")).unwrap();
						return () =>
							host.start(() =>
								transaction([profile, guild], (ctx) =>
									ctx.set(guild, { coins: ctx.get(guild).coins + 1 }),
								),
							);
					});
					const first = started[0]();
					world.wait(0.3);
					const second = started[1]();
					world.waitUntil(() => first.answer !== undefined && second.answer !== undefined);
					same(second.answer!.unwrap(), "committed", "the second");
					const after = second.answeredAt! - first.answeredAt!;
					must(after < 2, `${after} s after the first`);
				}));

			it("a save succeeds and kicks nobody after a slow peek returns the record from before the load", () =>
				withTwo(updateCache, (one, _other, world) => {
					one.release(one.load()).unwrap();
					one.fault({ op: "GetAsync", effect: "delay", stage: "respond", seconds: 3, count: 1 });
					one.start(() => one.driver.peek(KEY));
					world.wait(1);
					const { profile } = one.join();
					world.wait(2.5);
					one.earn(profile, 5).unwrap();
					one.save(profile).unwrap();
					same(`${one.coins()} ${one.server.kicks.size()}`, "5 0", "the coins, and the kicks");
				}));
		});
	}

	it("rule 0.4: update detects a value cached by the game's own GetAsync, even with a slow transform", () =>
		withBank({}, (_bank, world, { platform }) => {
			let busy = 0;
			const slowed = { ...platform, shared: new Map<unknown, object>(), clock: () => platform.clock() + busy };
			platform.dataStores.GetDataStore("Bank").GetAsync("k");
			world.store("Bank").set("k", 8);
			const answer = dataStoreBackend({ platform: slowed, store: "Bank" }).update("k", (value, info) => {
				busy += 0.05;
				return withdraw(value, info);
			});
			same(answer.unwrap().report, 8, "what it has found");
		}));

	it("rule 0.4: a cancelled update of a cached key costs one GetAsync and no other request", () =>
		withBank({}, (bank, world) => {
			bank.update("k", withdraw).unwrap();
			const since = world.now();
			bank.update("k", withdraw).unwrap();
			same(requests(world, since), "GetAsync", "the requests");
		}));

	it("rule 0.4: a cancelled update that needs 6 s to reread a cached key returns a retryable error", () =>
		withBank({}, (bank, world, server) => {
			bank.read("k", true);
			world.store("Bank").set("k", 20);
			world.faults.add({ service: "DataStore", op: "GetAsync", effect: "delay", seconds: 6, count: 1 });
			server.task.delay(5, () => bank.update("k", withdraw));
			same(failureOf(bank.update("k", withdraw)).retryable, true, "retryable");
			same(world.store("Bank").get("k"), 15, "what is left");
		}));

	it("rule 0.4: update rereads the key when given a version older than one that the server wrote minutes ago", () =>
		withBank({ updateBase: "older" }, (bank, world, server) => {
			bank.update("k", () => ({ write: 8, userIds: [], metadata: {}, report: 0 })).unwrap();
			server.task.wait(460);
			same(bank.update("k", withdraw).unwrap().report, 8, "what it has found");
			same(world.store("Bank").get("k"), 3, "what is left");
		}));

	it("rule 0.4: a version counts as possibly outdated if the server has seen another from the same millisecond", () => {
		const versions = ["older", "newer"].map((Version) => ({ Version, UpdatedTime: 1000 }) as KeyInfo);
		for (const seen of [[1], [0, 1], [1, 0]]) {
			let now = 0;
			const keys = new CachedKeys(() => (now += 10));
			for (const index of seen) keys.begin("k")(versions[index]);
			same(keys.begin("k")(versions[0]), true, `after ${seen.join()}`);
		}
	});

	it("rule 0.4: update rereads a key that appears missing although the server has written it since removing it", () =>
		withBank({ updateBase: "older" }, (bank, _, server) => {
			bank.remove!("k").unwrap();
			server.task.wait(10);
			bank.update("k", () => ({ write: 8, userIds: [], metadata: {}, report: 0 })).unwrap();
			server.task.wait(10);
			same(bank.update("k", withdraw).unwrap().report, 8, "what it has found");
		}));

	it("rule 0.4: a cancelled update makes no extra read if the server removed the key or found it missing", () =>
		withBank({}, (bank, world, server) => {
			const removals = [() => bank.remove!("k"), () => [world.store("Bank").remove("k"), bank.read("k", true)]];
			for (const remove of removals) {
				bank.update("k", () => ({ write: 8, userIds: [], metadata: {}, report: 0 })).unwrap();
				remove();
				server.task.wait(10);
				const since = world.now();
				bank.update("k", withdraw).unwrap();
				same(world.trace.count({ op: "GetAsync", since }), 0, "the reads");
			}
		}));

	it("rule 0.4: a player loads with a trade's result although UpdateAsync gave the trade outdated versions", () =>
		playWith({ switches: { updateBase: "older", updateCache: "off" } }, (host, world) => {
			const [a, b] = [host.join(7).profile, host.join(8).profile];
			world.wait(SETTLE_SECONDS);
			host.run(() => trade(a, b, () => [{ coins: 1 }, { coins: 2 }])).unwrap();
			host.server.shutdown();
			const { cause, profile } = new Game(world).attach().arrive(7);
			same(cause?.type ?? profile!.data.coins, 1, "the load");
		}));

	it("rule 0.4: a cancelled UpdateAsync writes nothing if Roblox runs it again later", () =>
		withBank({ updateCache: "off", updateBase: "older" }, (bank, world, server) => {
			bank.read("k", true);
			world.store("Bank").set("k", 12);
			world.faults.add({ service: "DataStore", op: "UpdateAsync", effect: "duplicate", seconds: 2, count: 1 });
			same(bank.update("k", withdraw).unwrap().report, 12, "what it has found");
			server.task.wait(10);
			same(world.store("Bank").get("k"), 7, "what is left");
		}));

	it("rule 0.4: after a slow update fails on an outdated version, the next update sees the newest value", () =>
		withBank({ updateBase: "older" }, (bank, world) => {
			bank.read("k", true);
			world.store("Bank").set("k", 8);
			world.faults.add({ service: "DataStore", effect: "delay", seconds: 4 });
			failureOf(bank.update("k", withdraw));
			same(bank.update("k", withdraw).unwrap().report, 8, "what it has found");
		}));

	it("rule 0.4: update writes once, on the newest value, even if UpdateAsync always starts from an outdated one", () =>
		withBank({ updateCache: "off", updateBase: "older" }, (bank, world) => {
			bank.read("k", true);
			world.store("Bank").set("k", 8);
			same(bank.update("k", withdraw).unwrap().report, 8, "what it has found");
			same(
				`${world.store("Bank").get("k")} ${world.trace.durableWrites()}`,
				"3 1",
				"what is left, and the writes",
			);
		}));
};
