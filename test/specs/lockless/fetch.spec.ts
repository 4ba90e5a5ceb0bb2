import { simulate } from "../../../kit/cloud/simulate";
import { failureOf, must, near, same } from "../assertions";
import {
	breakFlushes,
	foreignPending,
	foreignTxLock,
	GuildData,
	Hall,
	inHall,
	KEY,
	logOf,
	mark,
	put,
	STORE,
	stored,
	writesOf,
} from "./guilds";

const DEFAULTS = "the defaults";

export = () => {
	describe("lockless: fetch", () => {
		it(`returns ${DEFAULTS} for a missing key, and creates no record`, () => {
			inHall((hall, guild, world) => {
				same(hall.fetch(guild).unwrap().bank, 0, "the bank");
				same(stored(world), undefined, "the record");
			});
		});

		it("bypasses the cache, so it sees what another server has just written", () => {
			simulate({}, (world) => {
				const [one, two] = [new Hall(world), new Hall(world)];
				const [here, there] = [one.open(), two.open()];
				one.fetch(here).unwrap();
				two.give(there, "a", 7);
				two.save(there).unwrap();
				same(one.fetch(here).unwrap().bank, 7, "the bank");
			});
		});

		it("returns the stored data with the queued edits applied, and writes nothing", () => {
			inHall((hall, guild, world) => {
				put(world, { Data: { bank: 10, log: [] } });
				hall.give(guild, "a", 1);
				same(hall.fetch(guild).unwrap().bank, 11, "the first fetch");
				put(world, { Data: { bank: 20, log: [] } });
				same(hall.fetch(guild).unwrap().bank, 21, "the second fetch");
				same(writesOf(world), 0, "writes");
			});
		});

		it("does not apply a queued edit twice if its flush was stored but the response was lost", () => {
			inHall((hall, guild, world) => {
				hall.fetch(guild).unwrap();
				hall.give(guild, "a", 1);
				breakFlushes(world, { effect: "loseAnswer", until: world.now() + 5 });
				hall.start(() => guild.save());
				world.wait(1);
				same(hall.fetch(guild).unwrap().bank, 1, "the bank");
				world.wait(60);
				same(logOf(world), "a", "stored");
			});
		});

		it("rule I11: does not return data older than a flush that finished while it was reading", () => {
			inHall((hall, guild, world) => {
				hall.fetch(guild).unwrap();
				world.faults.add({
					service: "DataStore",
					op: "GetAsync",
					effect: "delay",
					stage: "respond",
					seconds: 3,
					count: 1,
				});
				const slow = hall.start(() => guild.fetch());
				world.wait(0.5);
				hall.give(guild, "a", 1);
				hall.save(guild).unwrap();
				world.waitUntil(() => slow.answer !== undefined);
				same(guild.data?.bank, 1, "the bank as seen here");
				same(slow.answer!.unwrap().bank, 1, "the bank as answered");
			});
		});

		it("calls made during a running fetch share one further read", () => {
			inHall((hall, guild, world) => {
				const calls = [1, 2, 3, 4].map(() => hall.start(() => guild.fetch()));
				world.waitUntil(() => calls.every(({ answer }) => answer?.success === true));
				same(world.trace.count({ op: "GetAsync", store: STORE }), 2, "reads");
			});
		});

		it("makes retryAttempts attempts during an outage, and then returns the error", () => {
			simulate({}, (world) => {
				const hall = new Hall(world, { retryAttempts: 3, retryBase: 1 });
				const guild = hall.open();
				world.faults.add({ service: "DataStore", op: "GetAsync", effect: "failBefore" });
				const failed = failureOf(hall.fetch(guild));
				same(failed.type, "roblox", "the error");
				same(world.trace.count({ op: "GetAsync", store: STORE }), 3, "reads");
			});
		});
	});

	describe("lockless: a record with an unfinished commit (rule 6.4)", () => {
		for (const [outcome, bank] of [
			["committed", 100],
			["aborted", 0],
		] as const) {
			it(`fetch follows a marker that says ${outcome}, and the next flush removes the transaction from the record`, () => {
				simulate({}, (world) => {
					put(world, { Pending: foreignPending() });
					mark(world, "x1", outcome);
					const hall = new Hall(world, { flushSeconds: 10 });
					const guild = hall.open();
					same(hall.fetch(guild).unwrap().bank, bank, "the bank");
					same(writesOf(world), 0, "writes of the fetch");
					must(guild.isDirty(), "it does not count as dirty");
					world.wait(11);
					same(stored(world)?.Pending, undefined, "Pending");
					same((stored(world)?.Data as GuildData).bank, bank, "the stored bank");
					must(!guild.isDirty(), "it still counts as dirty");
				});
			});
		}

		it("fetch waits until an undecided transaction's marker appears", () => {
			inHall((hall, guild, world) => {
				put(world, { Pending: foreignPending() });
				const fetched = hall.start(() => guild.fetch());
				world.wait(20);
				must(fetched.answer === undefined, "it did not wait");
				mark(world, "x1", "committed");
				world.waitUntil(() => fetched.answer !== undefined, 3);
				same(fetched.answer!.unwrap().bank, 100, "the bank");
			});
		});

		it("fetch retries a failed read of the marker with the usual backoff", () => {
			inHall((hall, guild, world) => {
				put(world, { Pending: foreignPending() });
				mark(world, "x1", "committed");
				world.faults.add({ service: "DataStore", op: "GetAsync", key: "x1", effect: "failBefore", count: 2 });
				same(hall.fetch(guild).unwrap().bank, 100, "the bank");
				near(world.now(), 3, 1, "after pauses of 1 and 2 s");
			});
		});

		it("fetch marks an undecided transaction as aborted once it expires, and returns the old data", () => {
			for (const [expires, seconds] of [
				[undefined, 60],
				[20, 20],
			] as const) {
				inHall((hall, guild, world) => {
					put(world, { Pending: foreignPending({ Expires: expires }) });
					const fetched = hall.start(() => guild.fetch());
					world.waitUntil(() => fetched.answer !== undefined, 100);
					near(fetched.answeredAt, seconds, 2.5, "the answer");
					same(fetched.answer!.unwrap().bank, 0, "the bank");
					same(world.store("CKMarkers").get("x1"), "aborted", "the marker");
				});
			}
		});

		it("rule 2.2: fetch immediately aborts a transaction that has already expired by the DataStore's clock", () => {
			simulate({}, (world) => {
				put(world, { Pending: foreignPending() });
				world.wait(100);
				const hall = new Hall(world);
				const other = hall.open("another");
				hall.give(other, "a");
				// The answer of a write tells what time it is in the store.
				hall.save(other).unwrap();
				const since = world.now();
				same(hall.fetch(hall.open()).unwrap().bank, 0, "the bank");
				near(world.now() - since, 0, 1, "the wait");
				same(world.store("CKMarkers").get("x1"), "aborted", "the marker");
			});
		});

		it("rule 9.4: fetch treats a crashed session's transaction as expired even if others have written the record since", () => {
			simulate({}, (world) => {
				const Lock = foreignTxLock({ Tx: undefined });
				put(world, { Pending: foreignPending(), Lock });
				const Time = world.store(STORE).info(KEY)!.updatedTime / 1000;
				world.wait(100);
				const Meta = { Turn: 1, Migrations: [], Written: { Turn: 1, Seq: 0, Time } };
				put(world, { Pending: foreignPending(), Lock, Meta });
				const hall = new Hall(world);
				const other = hall.open("another");
				hall.give(other, "a");
				hall.save(other).unwrap();
				const since = world.now();
				same(hall.fetch(hall.open()).unwrap().bank, 0, "the bank");
				near(world.now() - since, 0, 1, "the wait");
			});
		});

		it("a shutdown aborts another server's undecided transaction after 12 s, and then flushes", () => {
			inHall((hall, guild, world) => {
				put(world, { Pending: foreignPending() });
				hall.give(guild, "a", 1);
				hall.server.shutdown();
				must(world.now() > 12 && world.now() < 15, `the shutdown took ${world.now()} s`);
				same(world.store("CKMarkers").get("x1"), "aborted", "the marker");
				same(logOf(world), "a", "stored");
				same(stored(world)?.Pending, undefined, "Pending");
			});
		});

		it("a waiting fetch returns the new data if the transaction finishes and its marker is deleted in the meantime", () => {
			inHall((hall, guild, world) => {
				put(world, { Pending: foreignPending() });
				const fetched = hall.start(() => guild.fetch());
				world.wait(10);
				// Committed, cleaned by its own server, written on since, and the marker removed: no verdict is there any more.
				put(world, { Data: { bank: 101, log: ["tx", "more"] } });
				world.waitUntil(() => fetched.answer !== undefined, 5);
				same(fetched.answer!.unwrap().bank, 101, "the bank");
			});
		});

		it("fetch returns the committed data if its abort arrives after the transaction has finished (rule 6.4)", () => {
			inHall((hall, guild, world) => {
				put(world, { Pending: foreignPending({ Expires: 5 }) });
				const slow = { effect: "delay", stage: "arrive", seconds: 5 } as const;
				const late = world.faults.add({ service: "DataStore", op: "UpdateAsync", store: "CKMarkers", ...slow });
				const fetched = hall.start(() => guild.fetch());
				world.waitUntil(() => late.hits > 0, 30);
				// Committed and cleaned, and the marker removed, before the abort of it arrives.
				put(world, { Data: { bank: 101, log: ["tx", "more"] } });
				world.waitUntil(() => fetched.answer !== undefined, 30);
				same(world.store("CKMarkers").get("x1"), "aborted", "the marker");
				same(fetched.answer!.unwrap().bank, 101, "the bank");
			});
		});

		it("rule I13: fetch returns unresolved_transaction after two minutes if the transaction's expiry is far away", () => {
			inHall((hall, guild, world) => {
				put(world, { Pending: foreignPending({ Expires: 100_000 }) });
				const fetched = hall.start(() => guild.fetch());
				world.waitUntil(() => fetched.answer !== undefined, 300);
				near(fetched.answeredAt, 120, 3, "the answer");
				same(failureOf(fetched.answer!).type, "unresolved_transaction", "the error");
			});
		});

		it("fetch and save return tx_marker_invalid for a corrupt marker, and leave the transaction in the record", () => {
			inHall((hall, guild, world) => {
				put(world, { Pending: foreignPending() });
				mark(world, "x1", "maybe");
				same(failureOf(hall.fetch(guild)).type, "tx_marker_invalid", "fetch");
				hall.give(guild, "a");
				same(failureOf(hall.save(guild)).type, "tx_marker_invalid", "save");
				same(stored(world)?.Pending?.Id, "x1", "Pending");
			});
		});

		it("fetch and save return errors if a trade's journal is missing or lacks this record", () => {
			const entries = (state: string) => ({
				Kind: "CKTransaction",
				Token: "j1",
				State: state,
				Meta: { UserIds: [], Migrations: [] },
				Entries: {},
			});
			simulate({}, (world) => {
				const pointer = { Key: "CKTxn_1", Token: "j1" };
				put(world, { Meta: { Turn: 1, Migrations: [], PendingTransaction: pointer } });
				const hall = new Hall(world);
				const guild = hall.open();
				same(failureOf(hall.fetch(guild)).type, "unresolved_transaction", "without a journal");
				world.store(STORE).set("CKTxn_1", entries("Committed"));
				same(failureOf(hall.fetch(guild)).type, "unresolved_transaction", "without an entry");
				hall.give(guild, "a");
				same(failureOf(hall.save(guild)).type, "recovery_failed", "save");
			});
		});

		it("fetch reads a record even while another server's transaction has locked it", () => {
			simulate({}, (world) => {
				put(world, { Data: { bank: 4, log: [] }, Lock: foreignTxLock() });
				const hall = new Hall(world);
				same(hall.fetch(hall.open()).unwrap().bank, 4, "the bank");
			});
		});
	});

	describe("lockless: invalid, legacy and unmigrated records", () => {
		it("fetch and save fail without writing if the record is outdated, malformed, invalid or cannot be migrated", () => {
			simulate({}, (world) => {
				const cases: ReadonlyArray<[key: string, value: object, kind: string]> = [
					["newer", { Data: { bank: 0, log: [] }, Meta: { Turn: 1, Migrations: ["a", "b"] } }, "outdated"],
					[
						"other",
						{ Data: { bank: 0, log: [] }, Meta: { Turn: 1, Migrations: ["x"] } },
						"migration_mismatch",
					],
					["none", { coins: 1 }, "invalid_record"],
					["bad", { Data: { bank: -1, log: [] }, Meta: { Turn: 1, Migrations: ["a"] } }, "invalid_data"],
					[
						"fails",
						{ Data: { bank: 0, log: [], poison: true }, Meta: { Turn: 1, Migrations: [] } },
						"migration_failed",
					],
				];
				const hall = new Hall(world, {
					check: (value) => (value as GuildData).bank >= 0,
					migrations: [
						{
							name: "a",
							migrate: (data) => {
								if ((data as { poison?: boolean }).poison === true) error("poison");
								return data;
							},
						},
					],
				});
				for (const [key, value, kind] of cases) {
					world.store(STORE).set(key, value);
					const version = world.store(STORE).info(key)!.version;
					const guild = hall.open(key);
					hall.give(guild, "a");
					same(failureOf(hall.fetch(guild)).type, kind, `the fetch of ${key}`);
					if (kind === "outdated") {
						const later = hall.run(() => hall.profileOf(guild).increment("bank", 1));
						same(failureOf(later).type, kind, "a later update");
					}
					const since = world.now();
					same(failureOf(hall.save(guild)).type, kind, `the save of ${key}`);
					must(world.now() - since < 1, `${key} was tried on although that cannot help`);
					same(world.store(STORE).info(key)!.version, version, `the version of ${key}`);
				}
			});
		});

		it("fetch adds missing defaults to the result of importLegacy", () => {
			simulate({}, (world) => {
				world.store(STORE).set(KEY, { coins: 5 });
				const hall = new Hall(world, {
					importLegacy: (value) => ({ bank: (value as { coins: number }).coins }) as GuildData,
				});
				same(hall.fetch(hall.open()).unwrap().log.size(), 0, "entries of the log");
			});
		});

		it("both fetch and save convert a legacy value with importLegacy", () => {
			simulate({}, (world) => {
				world.store(STORE).set(KEY, { coins: 6 });
				const hall = new Hall(world, {
					importLegacy: (value) => ({ bank: (value as { coins: number }).coins, log: [] }),
				});
				const guild = hall.open();
				same(hall.fetch(guild).unwrap().bank, 6, "the bank");
				hall.give(guild, "a");
				hall.save(guild).unwrap();
				same((stored(world)?.Data as GuildData).bank, 7, "the stored bank");
			});
		});

		it("fetch migrates an old record, and the next flush stores the migrated data", () => {
			simulate({}, (world) => {
				put(world, { Data: { coins: 6 } });
				const hall = new Hall(world, {
					migrations: [
						{ name: "bank", migrate: (data) => ({ bank: (data as { coins: number }).coins, log: [] }) },
					],
				});
				const guild = hall.open();
				same(hall.fetch(guild).unwrap().bank, 6, "the bank");
				hall.give(guild, "a");
				hall.save(guild).unwrap();
				same(stored(world)?.Meta.Migrations.join(), "bank", "the migrations stored");
				same((stored(world)?.Data as GuildData).bank, 7, "the stored bank");
			});
		});
	});
};
