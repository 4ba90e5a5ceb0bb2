import { World } from "../../../kit/cloud/world";
import { create as createService } from "../../../src/dropIn/profileService";
import { ProfileStoreModule } from "../../../src/dropIn/storeTypes";
import { expectText, must, same, thrownBy } from "../assertions";
import { boot } from "../host";
import { releasedDropIn } from "../releases/builds";
import { Lobby } from "./lobby";
import { Market, play, Profile } from "./market";
import { Data, template } from "./programs";

type Pet = Data["pets"][number];

/** Ann mails her pet to `key`. */
function mail({ store }: Lobby, ann: Profile, key = "c", also: () => defined = () => true): string {
	const [isStored, problem] = store.TradeAsync([ann], () => {
		must(store.MessageAsync(key, ann.Data.pets.pop()!), "it is taken");
		return also();
	});
	return `${isStored} ${problem}`;
}

function receive(profile: Profile): Profile {
	profile.MessageHandler<Pet>((pet, processed) => {
		profile.Data.pets.push(pet);
		processed();
	});
	return profile;
}

/** The keys of those who have a pet on a new server, once for each. */
function owners(world: World, keys = ["a", "c"]): string {
	const fresh = new Lobby(world);
	const all = keys.map((key) =>
		fresh.server.run(() => receive(fresh.store.StartSessionAsync(key, { Cancel: () => false }))),
	);
	world.wait(10);
	return all.map(({ Key, Data }) => Key.rep(Data.pets.size())).join("");
}

/** Leaves the record of "c" 3 KB of room, or empties it. */
function fill({ world }: Lobby["server"], like: object, isFull: boolean): void {
	const server = world.startServer();
	const Data = { ...template(), pad: "x".rep(isFull ? 4_191_000 : 0) };
	server.run(() => [
		server.platform.dataStores.GetDataStore("Players").UpdateAsync("c", () => $tuple({ ...like, Data })),
	]);
}

/** Ann mails a pet of 5 KB to a full record. */
function playFull(body: (market: Market, makeRoom: () => void) => void): void {
	play((market) => {
		const { lobby, world, ann } = market;
		lobby.server.run(() => lobby.store.StartSessionAsync("c").EndSession());
		world.wait(70);
		const record = lobby.stored("c");
		fill(lobby.server, record, true);
		world.wait(70);
		rawset(ann.Data.pets[0], "name", "y".rep(5000));
		body(market, () => fill(lobby.server, record, false));
	});
}

function oldStore(world: World, kind: "the last release" | "ProfileStore") {
	const server = world.startServer();
	const library =
		kind !== "ProfileStore"
			? server.run(() => releasedDropIn("profileStore").create(server.platform))
			: (boot(server, "test", "specs", "dropIn", "originalStore") as { library: ProfileStoreModule }).library;
	return { server, store: server.run(() => library.New("Players", template())) };
}

export = () => {
	describe("rule S31: a message inside TradeAsync", () => {
		it("reaches a player on another server exactly once, and leaves no temporary data in the DataStore", () =>
			play(({ lobby, world, ann }) => {
				const other = new Lobby(world);
				const cat = other.server.run(() => receive(other.store.StartSessionAsync("c")));
				same(
					lobby.server.run(() => mail(lobby, ann)),
					"true nil",
					"the answer",
				);
				world.wait(10);
				same(`${ann.Data.pets.size()} ${cat.Data.pets.size()}`, "0 1", "pets");
				same(lobby.stored("c").CKBound, undefined, "bound messages");
				same(world.store("CKMarkers").keys().size(), 0, "markers");
			}));

		for (const keys of [
			["a", "c"],
			["c", "a"],
		]) {
			it(`is neither duplicated nor lost by a crash at any moment, if "${keys[0]}" loads first`, () => {
				const seen = new Set<string>();
				for (let seconds = 0; seconds < 3; seconds += 0.15) {
					play(({ lobby, world, ann }) => {
						let answer: string | undefined;
						lobby.server.task.spawn(() => (answer = mail(lobby, ann)));
						world.wait(seconds);
						lobby.server.crash();
						const found = owners(world, keys);
						must(found === "c" || (found === "a" && answer === undefined), `"${found}" after ${seconds} s`);
						seen.add(found);
					});
				}
				same(seen.size(), 2, "endings");
			});
		}

		it("is not sent by a function that cancels, throws, or sends what cannot be stored", () =>
			play(({ lobby, world, ann }) => {
				lobby.server.run(() => {
					same(
						mail(lobby, ann, "c", () => false),
						"false cancelled",
						"the answer",
					);
					thrownBy(() => mail(lobby, ann, "c", () => error("no deal")), "no deal");
					const odd = () => !lobby.store.MessageAsync("c", { pet: print });
					same(mail(lobby, ann, "c", odd), "false unstorable", "the answer");
				});
				world.wait(5);
				same(lobby.stored("c"), undefined, "the recipient's record");
				same(ann.Data.pets.size(), 1, "pets");
			}));

		for (const effect of ["failBefore", "loseAnswer"] as const) {
			it(`is delivered exactly once after the recipient's writes have had the fault ${effect} for 100 s`, () =>
				play(({ lobby, world, ann }) => {
					const fault = world.faults.add({ service: "DataStore", key: "c", effect });
					let answer: string | undefined;
					lobby.server.task.spawn(() => (answer = mail(lobby, ann)));
					world.wait(100);
					fault.remove();
					world.waitUntil(() => answer !== undefined, 60);
					same(answer, "true nil", "the answer");
					lobby.server.shutdown();
					same(owners(world), "c", "the owners");
				}));
		}

		for (const ending of ["goes on", "closes", "crashes", "is followed by one of the last release"]) {
			it(`is kept by its sender until a full recipient has room, without losing later edits, if the server ${ending} [long]`, () =>
				playFull(({ lobby, world, ann, bob }, makeRoom) => {
					let answer: string | undefined;
					lobby.server.task.spawn(() => (answer = mail(lobby, ann)));
					world.wait(0.1);
					[ann.Data.coins, bob.Data.coins] = [100, 0];
					world.wait(15);
					same(answer, "true nil", "the answer");
					expectText(lobby.server.warnings.join(), 'waits with its sender "a"');
					if (ending === "crashes") lobby.server.crash();
					else if (ending !== "goes on") lobby.server.shutdown();
					makeRoom();
					if (ending === "is followed by one of the last release") {
						const { server, store } = oldStore(world, "the last release");
						server.run(() => (store.StartSessionAsync("a").Data.coins += 1));
						world.wait(40);
						server.shutdown();
					}
					world.wait(40);
					same(owners(world), "c", "the owners");
					world.wait(70);
					same(owners(world), "c", "the owners later");
					must((lobby.stored("a").Data as Data).coins >= 100, "the gift is gone");
					same(lobby.stored("a").Meta!.Inbox, undefined, "kept messages");
				}));
		}

		it("is neither duplicated nor lost by a crash while it is kept in its sender's record or forwarded [long]", () => {
			const seen = new Set<string>();
			for (const seconds of $range(0.5, 6, 0.5)) {
				playFull(({ lobby, world, ann }, makeRoom) => {
					lobby.server.task.spawn(() => mail(lobby, ann));
					lobby.server.task.delay(seconds, () => lobby.server.crash());
					world.wait(1);
					makeRoom();
					world.wait(100);
					const found = owners(world);
					must(found === "a" || found === "c", `"${found}" after ${seconds} s`);
					seen.add(found);
				});
			}
			same(seen.size(), 2, "endings");
		});

		it("makes the trade return too_large if the sender's record already keeps three undelivered messages [long]", () =>
			playFull(({ lobby, ann }) => {
				for (const _ of $range(1, 3)) ann.Data.pets.push({ ...ann.Data.pets[0] });
				const answers = [1, 2, 3, 4].map(() => lobby.server.run(() => mail(lobby, ann)));
				same(answers.join(), "true nil, true nil, true nil, false too_large", "the answers");
				same(ann.Data.pets.size(), 1, "pets");
			}));

		it("causes no OnError while it is retried for a full record, and does not keep its recipient from loading [long]", () =>
			playFull(({ lobby, world, ann }) => {
				for (const _ of $range(1, 2)) ann.Data.pets.push({ ...ann.Data.pets[0] });
				for (const _ of $range(1, 3)) lobby.server.run(() => mail(lobby, ann));
				world.wait(100);
				const other = new Lobby(world);
				other.start("c");
				same([...lobby.errors, ...other.errors].join(), "", "errors");
			}));

		it("is not duplicated if its response is lost and its retries are rejected", () =>
			play(({ lobby, world, ann }) => {
				const where = { service: "DataStore", server: lobby.server, key: "c" } as const;
				const message = "DataStoreService: OperationNotAllowed: Data Store operations blocked.";
				world.faults.add({ ...where, effect: "loseAnswer", count: 1 });
				world.faults.add({ ...where, effect: "failBefore", message, count: 2 });
				lobby.server.run(() => mail(lobby, ann));
				same((owners(world, ["c"]) + owners(world, ["a"])).size(), 1, "pets");
			}));

		it("does not keep the trade from committing while its recipient's key is throttled", () =>
			play(({ lobby, world, ann }) => {
				const fault = world.faults.add({ service: "DataStore", key: "c", effect: "throttle" });
				lobby.server.task.spawn(() => mail(lobby, ann));
				world.wait(30);
				lobby.server.crash();
				fault.remove();
				same(owners(world), "c", "the owners");
			}));

		it("is not duplicated by a delayed write after it was kept in its sender's record [long]", () =>
			playFull(({ lobby, world, ann }, makeRoom) => {
				const late = { effect: "delay", stage: "arrive", seconds: 200, until: world.now() + 2 } as const;
				world.faults.add({ service: "DataStore", server: lobby.server, key: "c", ...late });
				same(
					lobby.server.run(() => mail(lobby, ann)),
					"true nil",
					"the answer",
				);
				makeRoom();
				world.wait(220);
				same(lobby.stored("c").CKBound, undefined, "bound messages");
				same(owners(world), "c", "the owners");
			}));

		it("prevents a redo record for its stuck trade, so a crash leaves the item with the sender", () =>
			play(({ lobby, world, ann }) => {
				world.wait(20);
				world.faults.add({ service: "DataStore", server: lobby.server, key: "c", effect: "loseAnswer" });
				lobby.server.task.spawn(() => mail(lobby, ann));
				world.wait(30);
				lobby.server.crash();
				same(owners(world), "a", "the owners");
			}));

		it("reaches a participant who leaves during the trade, in the order sent", () =>
			play(({ lobby, world, ann, bob }) => {
				const { store, server } = lobby;
				server.task.spawn(() =>
					store.TradeAsync([ann, bob], () => [1, 2].every((level) => store.MessageAsync("b", { level }))),
				);
				server.run(() => bob.EndSession());
				world.wait(15);
				const back = server.run(() => receive(store.StartSessionAsync("b")));
				same(back.Data.pets.map(({ level }) => level).join(), "1, 2", "levels");
			}));

		it("is removed from the recipient's record after an hour if its trade was never decided", () =>
			play(({ lobby, world, ann }) => {
				world.faults.add({ service: "DataStore", server: lobby.server, key: "a", effect: "failBefore" });
				lobby.server.task.spawn(() => mail(lobby, ann));
				world.wait(3);
				lobby.server.crash();
				same(lobby.stored("c").CKBound!.size(), 1, "bound messages");
				world.wait(3600);
				same(owners(world), "a", "the owners");
				same(lobby.stored("c").CKBound, undefined, "bound messages");
			}));

		for (const kind of ["the last release", "ProfileStore"] as const) {
			it(`reaches a new player on a server of ${kind}, who starts from the template`, () =>
				play(({ lobby, world, ann }) => {
					lobby.server.run(() => mail(lobby, ann));
					const { server, store } = oldStore(world, kind);
					const { Data } = server.run(() => receive(store.StartSessionAsync("c")));
					same(`${Data.coins} ${Data.pets.size()}`, "0 1", "coins and pets");
				}));

			it(`is delivered once if the sender crashes after the commit and the recipient next plays on ${kind}`, () =>
				play(({ lobby, world, ann }) => {
					lobby.server.task.spawn(() => mail(lobby, ann));
					world.waitUntil(() => lobby.stored("c")?.CKBound !== undefined, 5);
					world.faults.add({ service: "DataStore", server: lobby.server, key: "c", effect: "failBefore" });
					world.wait(3);
					lobby.server.crash();
					const { server, store } = oldStore(world, kind);
					const cat = server.run(() => receive(store.StartSessionAsync("c")));
					if (kind !== "ProfileStore") world.wait(10);
					same(cat.Data.pets.size(), kind !== "ProfileStore" ? 1 : 0, "pets there");
					server.run(() => cat.EndSession());
					world.wait(5);
					same(owners(world), "c", "the owners");
				}));
		}

		it("is sent by ProfileService's GlobalUpdateProfileAsync only if the trade commits", () =>
			play(({ lobby: { server } }) => {
				const store = server.run(() => createService(server.platform).GetProfileStore("Service", template()));
				const sender = server.run(() => store.LoadProfileAsync("s"))!;
				for (const answer of [false, true]) {
					const send = () => {
						store.GlobalUpdateProfileAsync("r", (updates) =>
							updates.AddActiveUpdate({ Type: tostring(answer) }),
						);
						return answer;
					};
					server.run(() => [store.TradeAsync([sender], send)]);
				}
				const active = server.run(() => store.LoadProfileAsync("r"))!.GlobalUpdates.GetActiveUpdates();
				same(active.map(([id, data]) => `${id} ${data.Type}`).join(), "1 true", "updates");
			}));

		it("is sent on the Mock store only if the trade commits", () =>
			play(({ lobby: { server, store } }) => {
				const { Mock } = store;
				const sender = server.run(() => Mock.StartSessionAsync("s"));
				for (const answer of [false, true])
					server.run(() => [Mock.TradeAsync([sender], () => Mock.MessageAsync("r", { level: 1 }) && answer)]);
				same(server.run(() => receive(Mock.StartSessionAsync("r"))).Data.pets.size(), 1, "pets");
			}));
	});

	it("rule E11: a trade's message arrives once if its timed-out write arrives while a retry reports a full record [long]", () =>
		playFull(({ lobby, world, ann }, makeRoom) => {
			const { server } = lobby;
			const slow = {
				service: "DataStore",
				server,
				key: "c",
				op: "UpdateAsync",
				effect: "delay",
				count: 1,
			} as const;
			world.faults.add({ ...slow, stage: "arrive", seconds: 18 });
			server.task.spawn(() => mail(lobby, ann));
			world.wait(8);
			world.faults.add({ ...slow, op: "GetAsync", stage: "respond", seconds: 8 });
			world.wait(6);
			makeRoom();
			world.wait(200);
			same(lobby.stored("c").CKBound, undefined, "a second copy, which counts while the marker lasts,");
			same(owners(world), "c", "the owners");
		}));
};
