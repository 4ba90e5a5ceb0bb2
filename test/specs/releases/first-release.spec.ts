import { simulate } from "../../../kit/cloud/simulate";
import {
	fromLapis,
	Handoff,
	memoryBackend,
	MemoryRecords,
	Platform,
	Recovery,
	transaction,
	TransactionConfig,
} from "../../../src";
import { Store } from "../../../src/platform/platform";
import { StoredRecord } from "../../../src/record/types";
import { readOptions } from "../../../src/transaction/options";
import { DEFAULT_RETRY } from "../../../src/util/threads/retry";
import { expectText, failureOf, must, thrownBy } from "../assertions";
import { Game, play, playWith, SETTLE_SECONDS, STORE } from "../game";
import { Inventory, MixedGame, plus, sameData, withBuilds } from "./mixedGame";

const withText = (bytes: number) => (data: Inventory) => ({ ...data, flags: { text: "x".rep(bytes) } });

// What a game of 0c1bb75 does, without the option `api`.
export = () => {
	it("data of version 0.1's maximum size still loads and saves, and has the current limit once it shrinks [long]", () => {
		withBuilds(["0c1bb75", "today"], (old, fresh, world) => {
			const first = old.load();
			old.change(first, withText(4_161_000));
			old.release(first).unwrap();
			// A key takes 4 MB of writes a minute.
			world.wait(70);
			const { profile } = fresh.join();
			const refusal = (bytes: number) => failureOf(fresh.run(() => profile.update(withText(bytes)))).type;
			expect((profile.data.flags.text as string).size()).to.equal(4_161_000);
			fresh.change(profile, (data) => plus(data, 1000));
			world.wait(70);
			fresh.save(profile).unwrap();
			expect(fresh.coins()).to.equal(1100);
			expect(refusal(4_170_000)).to.equal("invalid_data");
			fresh.change(profile, withText(4_150_000));
			fresh.change(profile, withText(10));
			expect(refusal(4_150_000)).to.equal("invalid_data");
		});
	});

	it("the option key gets the Player, and fails for an absent user if it needs more than the id", () => {
		playWith({ driver: { key: (player) => `u_${player.Name}` } }, (host, world) => {
			host.driver.onSaved.connect(() => {});
			const { player, profile } = host.join(7);
			sameData([profile.key, host.join(8).profile.key], ["u_Player7", "u_Player8"]);
			expect(host.run(() => host.driver.get(7))).to.equal(profile);
			host.set(profile, 5);
			host.server.leave(player);
			world.wait(5);
			expect(host.coins("u_Player7")).to.equal(5);
			sameData(host.server.warnings, []);
			expect(failureOf(host.run(() => host.driver.load(7))).type).to.equal("invalid_key");
			expect(host.warned('"Name" is unknown')).to.equal(1);
		});
	});

	it("the old transaction options txTtl and lockTtl are aliases of ttlSeconds and lockTtlSeconds", () => {
		const config: TransactionConfig = { txTtl: 5, lockTtl: 6 };
		sameData(readOptions(config, DEFAULT_RETRY), readOptions({ ttlSeconds: 5, lockTtlSeconds: 6 }, DEFAULT_RETRY));
		thrownBy(() => readOptions({ txTtl: 0 }, DEFAULT_RETRY), '"txTtl" must be');
	});

	it("ctx.get and ctx.set accept any handle of a lockless key in the transaction", () => {
		simulate({}, (world) => {
			const host = new MixedGame(world, "today");
			const [first, second] = [host.bank(), host.bank()];
			host.run(() =>
				transaction([first], (ctx) => {
					for (const handle of [second, first, second]) ctx.set(handle, plus(ctx.get(handle), 1));
				}),
			).unwrap();
			expect(host.bankCoins()).to.equal(103);
		});
	});

	it("a custom Platform with only the members of version 0.1 still loads and saves players", () => {
		simulate({}, (world) => {
			const server = world.startServer();
			const platform: Platform = {
				...server.platform,
				dataStores: {
					GetDataStore(name, scope) {
						const real = server.platform.dataStores.GetDataStore(name, scope) as unknown as Map<
							unknown,
							unknown
						>;
						return setmetatable(
							{},
							{ __index: (_, key) => (key === "ListKeysAsync" ? undefined : real.get(key)) },
						) as Store;
					},
				},
			};
			delete (platform as { restartScheduled?: unknown }).restartScheduled;
			const host = new Game(world, { on: server, driver: { platform } }).attach();
			const { profile } = host.join();
			host.set(profile, 5);
			host.release(profile).unwrap();
			expect(host.coins()).to.equal(5);
			sameData(server.warnings, []);
		});
	});

	it("the Recovery constructor still accepts version 0.1's table of store, platform and backend", () => {
		simulate({}, (world) => {
			const server = world.startServer();
			const { platform } = server;
			const backend = memoryBackend(new MemoryRecords())({ platform, store: "Own" });
			const resolved = server.run(() => new Recovery({ store: "Own", platform, backend }).resolve("key", 5));
			expectText(failureOf(resolved).message, '"Own"', "malformed pending transaction");
		});
	});

	it("peek returns a player's unsaved changes from another server, even if the read takes 25 s", () => {
		withBuilds(["today", "today"], (first, second, world) => {
			first.change(first.join().profile, (data) => plus(data, 1));
			world.wait(5);
			second.fault({ op: "GetAsync", effect: "delay", seconds: 25 });
			expect(second.run(() => second.driver.peek(7)).unwrap()?.coins).to.equal(101);
		});
	});

	it("a scoped driver hands off to version 0.1, and gets the profile back with the deprecated requestUnscoped", () => {
		withBuilds(
			["0c1bb75", "today"],
			(old, fresh, world) => {
				fresh.change(fresh.arrive().profile!, (data) => plus(data, 1));
				world.wait(10);
				const { profile, seconds } = old.arrive();
				expect(profile?.data.coins).to.equal(101);
				must(seconds < 5, `the hop took ${seconds} s`);
				const { platform, jobId } = fresh.server;
				const { Token } = world.store(STORE, "Season2").get<StoredRecord>(profile!.key)!.Lock!;
				const handoff = Handoff.shared(platform, jobId);
				fresh.server.run(() =>
					handoff.requestUnscoped(`${STORE}/Season2`, profile!.key, old.server.jobId, Token),
				);
				world.wait(5);
				expect(profile!.active).to.equal(false);
				expect(fresh.arrive().profile?.data.coins).to.equal(101);
			},
			{ scope: "Season2" },
		);
	});

	it("Handoff still supports version 0.1's register, read, epoch and silenceSeconds", () => {
		play((host, world) => {
			const other = new Game(world).attach().server;
			const handoff = Handoff.shared(host.server.platform, host.server.jobId);
			const read = (jobId = other.jobId) => host.run(() => handoff.read(jobId));
			host.run(() =>
				handoff.register({ name: "Own", onRequest: () => {}, onReply: () => {}, onSilent: () => {} }),
			);
			expect(read("nobody")).to.equal("untrusted");
			host.set(host.join().profile, 1);
			world.wait(SETTLE_SECONDS);
			expect(read()).to.equal("alive");
			const epoch = handoff.epoch();
			other.crash();
			world.wait(11);
			sameData([read(), handoff.epoch(), handoff.silenceSeconds()], ["stopped", epoch, 3.5]);
			host.server.partition("MemoryStore");
			world.wait(10);
			sameData([read(), handoff.epoch() > epoch], ["unknown", true]);
		});
	});

	it("fromLapis exposes keepOut and read for use in a custom import format", () => {
		const { keepOut, read } = fromLapis((data) => data);
		expect(keepOut.migrationVersion).to.be.a("number");
		expect(read({ data: 5, migrationVersion: 0 })?.data).to.equal(5);
	});

	it("with tails: false, version 0.1 never takes a running server's lock, and finds its autosave after a crash", () => {
		simulate({}, (world) => {
			const fresh = new MixedGame(world, "today", { tails: false }).attach();
			const [old, unattached] = [new MixedGame(world, "0c1bb75").attach(), new MixedGame(world, "0c1bb75")];
			const { profile } = fresh.join();
			for (const _ of $range(1, 20)) {
				world.wait(30);
				expect(failureOf(unattached.tryLoad()).type).to.equal("profile_locked");
			}
			fresh.change(profile, (data) => plus(data, 1));
			world.wait(70);
			fresh.server.crash();
			expect(old.joinUntilIn().profile.data.coins).to.equal(101);
		});
	});
};
