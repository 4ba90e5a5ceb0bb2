import { Journal } from "../../../src/recovery/journal";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { failureOf, must, same } from "../assertions";
import { Game, KEY, play, recordOf, SETTLE_SECONDS, STORE, USER } from "../game";
import { withPosts } from "../message/post";
import { journalKeys, KEY_A, KEY_B, open, theJournal } from "../trade/market";

/** A trade of users 1 and 2 whose server has crashed right after its decision. */
function crashedTrade(body: (fresh: Game, world: World) => void): World {
	return open((market, world) => {
		market.fault({ keyPrefix: "CKTxn_", op: "UpdateAsync", nth: 2, effect: "crashAfter" });
		market.begin();
		world.waitUntil(() => !market.server.alive, 60);
		world.wait(15);
		body(new Game(world).attach(), world);
	});
}

/** A day later, on another server: one that lives through the day would only beat. */
function aDayAfter(fresh: Game, world: World): Game {
	fresh.server.shutdown();
	world.wait(90_000);
	const later = new Game(world).attach();
	// Its first write tells the server what time it is in the store.
	later.joinUntilIn(3);
	return later;
}

function entryOf(journal: Journal, key: string): unknown {
	return (journal.Entries[key].Data as { coins?: number }).coins;
}

export = () => {
	describe("driver.erase", () => {
		it("removes an offline player's record, fires onSaved with nil, and can be repeated", () => {
			play((lobby, world) => {
				world.store(STORE).set(KEY, recordOf(5));
				const told = new Array<string>();
				lobby.driver.onSaved.connect((userId, data) => told.push(`${userId} ${data?.coins}`));
				lobby.run(() => lobby.driver.erase(USER)).unwrap();
				expect(lobby.record()).to.equal(undefined);
				same(told.join(), `${USER} nil`, "what the game was told");
				lobby.run(() => lobby.driver.erase(USER)).unwrap();
				expect(lobby.record()).to.equal(undefined);
			});
		});

		for (const where of ["the same", "another"]) {
			it(`rule 12.1: ends the player's session on ${where} server within 2 s, and the record is not recreated`, () => {
				simulate({}, (world) => {
					const here = new Game(world).attach();
					const there = where === "another" ? new Game(world).attach() : here;
					world.wait(20);
					const { profile } = there.join();
					there.set(profile, 5).unwrap();
					here.run(() => here.driver.erase(USER)).unwrap();
					world.waitUntil(() => !profile.active, 2);
					same(there.server.kicks[0]?.message, "Your data was erased.", "what the player reads");
					world.wait(900);
					expect(here.record()).to.equal(undefined);
				});
			});

			it(`ends the session on ${where} server although its next reads fail`, () => {
				simulate({}, (world) => {
					const here = new Game(world).attach();
					const there = where === "another" ? new Game(world).attach() : here;
					world.wait(20);
					const { profile } = there.join();
					here.driver.onSaved.connect(() =>
						there.fault({ key: KEY, op: "GetAsync", count: 3, effect: "failBefore" }),
					);
					here.run(() => here.driver.erase(USER)).unwrap();
					world.waitUntil(() => !profile.active, 9);
					same(there.server.kicks[0]?.message, "Your data was erased.", "what the player reads");
				});
			});
		}

		it("rule 12.1: is not undone by a save that arrives late", () => {
			play((lobby, world) => {
				const { profile } = lobby.join();
				lobby.set(profile, 5).unwrap();
				lobby.fault({
					key: KEY,
					op: "UpdateAsync",
					durableOnly: true,
					count: 1,
					effect: "landLate",
					seconds: 8,
				});
				lobby.start(() => profile.save());
				world.wait(0.5);
				lobby.run(() => lobby.driver.erase(USER)).unwrap();
				world.wait(30);
				expect(lobby.record()).to.equal(undefined);
			});
		});

		it("is not undone by a load's failed first write that arrives late", () => {
			play((lobby, world) => {
				const late = lobby.fault({ key: KEY, op: "UpdateAsync", count: 1, effect: "landLate", seconds: 20 });
				lobby.join();
				lobby.run(() => lobby.driver.erase(USER)).unwrap();
				const since = world.now();
				world.wait(30);
				must(late.hits === 1 && lobby.updates({ key: KEY })[0].appliedAt! > since, "the try was not late");
				expect(lobby.record()).to.equal(undefined);
			});
		});

		it("leaves nil as the last onSaved event, even if an earlier save's response arrives after it", () => {
			withPosts({}, ([here, there], world) => {
				world.wait(SETTLE_SECONDS);
				const { profile } = there.join();
				const told = new Array<string>();
				there.driver.onSaved.connect((_, data) => told.push(`${data?.coins}`));
				there.set(profile, 5).unwrap();
				there.fault({ op: "UpdateAsync", key: KEY, effect: "delay", seconds: 4, stage: "respond", count: 1 });
				there.start(() => profile.save());
				world.waitUntil(() => there.coins() === 5, 5);
				here.run(() => here.driver.erase(USER)).unwrap();
				world.wait(30);
				same(told[told.size() - 1], "nil", `the last of ${told.join()}`);
			});
		});

		it("ends the session on another server even if a message recreates the record right away", () => {
			withPosts({}, ([here, there], world) => {
				world.wait(SETTLE_SECONDS);
				const { profile } = there.join();
				const told = new Array<string>();
				there.driver.onSaved.connect((_, data) => told.push(`${data?.coins}`));
				here.send(1, {}, 8).unwrap();
				world.faults.add({ service: "Messaging", effect: "delay", seconds: 2 });
				here.start(() => here.driver.erase(USER));
				world.waitUntil(() => here.record() === undefined, 5);
				here.send(1).unwrap();
				world.waitUntil(() => !profile.active, 10);
				must(!profile.active, "plays in vain");
				same(there.server.kicks[0]?.message, "Your data was erased.", "kick");
				same(told.join(), "nil", "told");
			});
		});

		it("fires onLockLost only once if a save is in flight", () => {
			withPosts({}, ([here, there], world) => {
				world.wait(SETTLE_SECONDS);
				const { profile } = there.join();
				let lost = 0;
				profile.onLockLost.connect(() => (lost += 1));
				there.set(profile, 5).unwrap();
				there.fault({ op: "UpdateAsync", key: KEY, effect: "delay", seconds: 4, stage: "arrive", count: 1 });
				there.start(() => profile.save());
				world.wait(0.2);
				here.run(() => here.driver.erase(USER)).unwrap();
				world.wait(30);
				same(`${lost}`, "1", "times");
			});
		});

		it("rule 12.1: removes the player's data from a crashed trade's journal, and the partner still gets their result", () => {
			crashedTrade((fresh, world) => {
				fresh.run(() => fresh.driver.erase(1)).unwrap();
				const journal = theJournal(world);
				expect(entryOf(journal, KEY_A)).to.equal(undefined);
				expect(entryOf(journal, KEY_B)).to.equal(110);
				same(journal.Meta.UserIds.join(), "2", "the user ids of the journal");
				expect(fresh.joinUntilIn(2).profile.data.coins).to.equal(110);
				expect(fresh.joinUntilIn(1).profile.data.coins).to.equal(0);
			});
		});

		it("deletes a leftover trade journal once it is a day old and no record needs it", () => {
			crashedTrade((fresh, world) => {
				const journal = theJournal(world);
				const [key] = journalKeys(world);
				// The partner has come back, and the journal has stayed: its last answer was lost.
				fresh.joinUntilIn(2);
				world.store(STORE).set(key, { ...journal, Settled: {} });
				fresh.run(() => fresh.driver.erase(1)).unwrap();
				expect(journalKeys(world).size()).to.equal(1);
				const later = aDayAfter(fresh, world);
				world.store(STORE).set("Player_1", recordOf(0));
				later.run(() => later.driver.erase(1)).unwrap();
				expect(journalKeys(world).size()).to.equal(0);
			});
		});

		it("keeps a journal that the partner still needs, however old", () => {
			crashedTrade((fresh, world) => {
				const later = aDayAfter(fresh, world);
				later.run(() => later.driver.erase(1)).unwrap();
				expect(journalKeys(world).size()).to.equal(1);
				expect(later.joinUntilIn(2).profile.data.coins).to.equal(110);
			});
		});

		it("returns an error if ListKeysAsync fails", () => {
			play((lobby, world) => {
				world.store(STORE).set(KEY, recordOf(5));
				lobby.fault({ op: "ListKeysAsync", effect: "failBefore" });
				expect(failureOf(lobby.run(() => lobby.driver.erase(USER))).type).to.equal("roblox");
			});
		});

		it("erasureTemplate returns the DataStore name, key pattern and scope for Roblox's own erasure", () => {
			play((lobby) => {
				const key = ({ UserId }: { UserId: number }) => `${UserId}-save`;
				const driver = lobby.newDriver({ name: "Pets", scope: "v2", key });
				const { kind, dataStore, keyPattern, scope } = driver.erasureTemplate();
				same([kind, dataStore, keyPattern, scope].join(", "), "Standard Key, Pets, {UserId}-save, v2", "it");
			});
		});
	});
};
