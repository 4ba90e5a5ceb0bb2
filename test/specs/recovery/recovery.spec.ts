import { dataStoreBackend } from "../../../src/backend/dataStore";
import { BackendFactory } from "../../../src/backend/factory";
import { httpBackend } from "../../../src/backend/http/http";
import { memoryBackend } from "../../../src/backend/memory";
import { MemoryRecords } from "../../../src/backend/memoryRecords";
import { LoadOptions } from "../../../src/driver/options";
import { BatonError } from "../../../src/errors";
import { StoredRecord } from "../../../src/record/types";
import { Journal } from "../../../src/recovery/journal";
import { Recovery } from "../../../src/recovery/recovery";
import { err } from "../../../src/result";
import { trade } from "../../../src/transaction/trade";
import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { expectText, failureOf, must as check, same } from "../assertions";
import { RecordServer } from "../backend/recordServer";
import { Coins, Game, play, recordOf, STORE } from "../game";
import { startWebServer } from "../host";
import { journalKeys, KEY_A, KEY_B, payment } from "../trade/market";

const POINTER = { Key: "CKTxn_x", Token: "token-x" };
const PREFIX = "transaction recovery failed: ";

/** A journal of A's payment to B, in the store of `world`. */
function plantJournal(world: World, change: Partial<Journal> = {}): void {
	const journal: Journal = {
		Kind: "CKTransaction",
		Token: POINTER.Token,
		Id: "sale",
		State: "Committed",
		Entries: {
			[KEY_A]: { Data: { coins: 90 }, Seen: ["old", "sale"] },
			[KEY_B]: { Data: { coins: 110 }, Seen: ["sale"] },
		},
		Settled: {},
		Meta: { UserIds: [1, 2] },
		...change,
	};
	world.store(STORE).set(POINTER.Key, journal, { userIds: [1, 2] });
}

/** A participant's record with 100 coins that points at the journal. */
function plant(world: World, key: string, pointer: unknown = POINTER, fields: Partial<StoredRecord> = {}): void {
	const record = recordOf(100, fields);
	world.store(STORE).set(key, { ...record, Meta: { ...record.Meta, PendingTransaction: pointer } });
}

function journalOf(world: World): Journal | undefined {
	return world.store(STORE).get<Journal>(POINTER.Key);
}

function load(lobby: Game, key: string, options?: LoadOptions) {
	return lobby.server.run(() => lobby.driver.load(key, options));
}

/** Throws unless the load of A fails at once, by `reason`, with the record as it was. */
function failsBy(lobby: Game, world: World, reason: string): BatonError {
	const before = lobby.record(KEY_A)!;
	const since = world.now();
	const failure = failureOf(load(lobby, KEY_A, { waitForLock: true }));
	same(failure.type, "recovery_failed", "the error's type");
	expectText(failure.message, `${PREFIX}${reason}`);
	check(world.now() - since < 4, "a wait followed");
	const after = lobby.record(KEY_A)!;
	same((after.Data as Coins).coins, (before.Data as Coins).coins, "the data");
	same(after.Lock?.Token, before.Lock?.Token, "the lock");
	check(after.Meta.PendingTransaction !== undefined, "the pointer is gone");
	return failure;
}

/** The backend of `inner` as long as `works`, by the number of the update from 1. */
function failing(inner: BackendFactory, works: (nth: number) => boolean): BackendFactory {
	return (context) => {
		const backend = inner(context);
		let updates = 0;
		return {
			name: backend.name,
			hasStoreTime: backend.hasStoreTime,
			update(key, transform) {
				updates += 1;
				if (works(updates)) return backend.update(key, transform);
				return err(new BatonError("roblox", "spec: the store is down", { retryable: true }));
			},
			read(key, fresh) {
				return backend.read(key, fresh);
			},
			remove(key) {
				return backend.remove!(key);
			},
		};
	};
}

/** Two players trade over `backend`, then are loaded by another server once their locks are old; the amounts. */
function tradeOver(world: World, first: BackendFactory, then_: BackendFactory): string {
	const one = new Game(world, { driver: { backend: first } }).attach();
	const [a, b] = [KEY_A, KEY_B].map((key) => load(one, key).unwrap());
	for (const profile of [a, b]) {
		one.set(profile, 100).unwrap();
		one.server.run(() => profile.save()).unwrap();
	}
	one.server.run(() => trade(a, b, payment, { id: "sale" }));
	one.server.crash();
	world.wait(610);
	const other = new Game(world, { driver: { backend: then_ } }).attach();
	const coins = [KEY_A, KEY_B].map((key) => load(other, key).unwrap().data.coins);
	return coins.join("/");
}

export = () => {
	describe("the methods of Recovery", () => {
		function recoveryOn(lobby: Game): Recovery {
			const { platform } = lobby.server;
			return new Recovery({ store: STORE, platform, backend: dataStoreBackend({ platform, store: STORE }) });
		}

		const held = { JobId: "elsewhere", Token: "theirs", Turn: 1, Seq: 1, Time: 0 };

		it("by default, resolve respects a lock younger than the TTL and removes an older one", () => {
			play((lobby, world) => {
				plantJournal(world);
				plant(world, KEY_A, POINTER, { Lock: held });
				const recovery = recoveryOn(lobby);
				const early = failureOf(lobby.server.run(() => recovery.resolve(KEY_A, POINTER)));
				expectText(early.message, "transaction participant is still owned");
				world.wait(181);
				expect(lobby.server.run(() => recovery.resolve(KEY_A, POINTER)).success).to.equal(true);
				const { Lock, Meta } = lobby.record(KEY_A)!;
				expect(Lock).to.equal(undefined);
				expect(Meta.PendingTransaction).to.equal(undefined);
			});
		});

		it("valid also works with a dot, with or without a placeholder for self", () => {
			play((_, world) => {
				plantJournal(world);
				const { valid } = Recovery as unknown as { valid: (...args: Array<unknown>) => boolean };
				expect(valid(journalOf(world), POINTER.Token)).to.equal(true);
				expect(valid(journalOf(world), "other")).to.equal(false);
				expect(valid(undefined, POINTER.Token)).to.equal(false);
				expect(valid(undefined, journalOf(world), POINTER.Token)).to.equal(true);
			});
		});

		it("valid checks the token, cleanup deletes the journal, and acknowledge ignores a missing one", () => {
			play((lobby, world) => {
				plantJournal(world);
				expect(Recovery.valid(journalOf(world), POINTER.Token)).to.equal(true);
				expect(Recovery.valid(journalOf(world), "other")).to.equal(false);
				const recovery = recoveryOn(lobby);
				lobby.server.run(() => recovery.cleanup(POINTER.Key));
				expect(journalOf(world)).to.equal(undefined);
				lobby.server.run(() => recovery.acknowledge(POINTER.Key, POINTER.Token, KEY_A));
				expect(journalOf(world)).to.equal(undefined);
			});
		});

		it("resolve fails with the matching reason for a malformed or dangling pointer", () => {
			play((lobby, world) => {
				const recovery = recoveryOn(lobby);
				for (const [pointer, reason] of [
					["text", "malformed pending transaction"],
					[POINTER, "transaction journal is missing or invalid"],
				] as const) {
					plant(world, KEY_A, pointer);
					const failure = failureOf(lobby.server.run(() => recovery.resolve(KEY_A, pointer)));
					expectText(failure.message, `${PREFIX}${reason}`);
				}
			});
		});
	});

	describe("trade recovery during a load", () => {
		it("a committed trade is applied with its ids, and its journal stays until the peer has loaded", () => {
			play((lobby, world) => {
				plantJournal(world);
				plant(world, KEY_A);
				plant(world, KEY_B);
				expect(load(lobby, KEY_A).unwrap().data.coins).to.equal(90);
				expect(lobby.coins(KEY_A)).to.equal(90);
				expect(lobby.record(KEY_A)!.Meta.TransactionIds!.join(",")).to.equal("old,sale");
				expect(lobby.record(KEY_A)!.Meta.PendingTransaction).never.to.be.ok();
				expect(lobby.coins(KEY_B)).to.equal(100);
				expect(journalOf(world)!.State).to.equal("Committed");
				expect(journalOf(world)!.Settled[KEY_A]).to.equal(true);
				expect(journalOf(world)!.Settled[KEY_B]).never.to.be.ok();
				expect(world.store(STORE).info(POINTER.Key)!.userIds.join(",")).to.equal("1,2");
				expect(load(lobby, KEY_B).unwrap().data.coins).to.equal(110);
				expect(journalOf(world)).never.to.be.ok();
			});
		});

		it("an undecided trade is aborted in its journal, and both players keep their data", () => {
			play((lobby, world) => {
				plantJournal(world, { State: "Preparing" });
				plant(world, KEY_A);
				plant(world, KEY_B);
				expect(load(lobby, KEY_B).unwrap().data.coins).to.equal(100);
				expect(journalOf(world)!.State).to.equal("Aborted");
				expect(load(lobby, KEY_A).unwrap().data.coins).to.equal(100);
				expect(lobby.record(KEY_A)!.Meta.TransactionIds).never.to.be.ok();
				expect(journalOf(world)).never.to.be.ok();
			});
		});

		it("a peer without a pointer counts as settled once it is fenced against a late prepare (rule 5.3)", () => {
			play((lobby, world) => {
				plantJournal(world, { State: "Preparing" });
				plant(world, KEY_A);
				world.store(STORE).set(KEY_B, recordOf(100));
				expect(load(lobby, KEY_A).unwrap().data.coins).to.equal(100);
				expect(lobby.record(KEY_B)!.Meta.RefusedTransaction).to.equal(POINTER.Token);
				expect(lobby.coins(KEY_B)).to.equal(100);
				expect(journalOf(world)).never.to.be.ok();
			});
		});

		it("a participant that the journal lists as settled keeps its stored data (rule 5.6)", () => {
			play((lobby, world) => {
				plantJournal(world, { Settled: { [KEY_A]: true } });
				plant(world, KEY_A);
				expect(load(lobby, KEY_A).unwrap().data.coins).to.equal(100);
			});
		});

		it("a journal without a Settled table is still applied", () => {
			play((lobby, world) => {
				plantJournal(world, { Settled: undefined as never });
				plant(world, KEY_A);
				plant(world, KEY_B);
				expect(load(lobby, KEY_A).unwrap().data.coins).to.equal(90);
			});
		});

		it("the game never sees a partly recovered record", () => {
			play((lobby, world) => {
				plantJournal(world);
				plant(world, KEY_A);
				const { profile } = lobby.join(1);
				expect(profile.data.coins).to.equal(90);
				expect(lobby.ready.size()).to.equal(1);
			});
		});

		it("two servers that each recover one player at once apply the same outcome", () => {
			play((lobby, world) => {
				plantJournal(world);
				plant(world, KEY_A);
				plant(world, KEY_B);
				const other = new Game(world).attach();
				let coins: number | undefined;
				other.server.spawn(() => (coins = other.driver.load(KEY_B).unwrap().data.coins));
				expect(load(lobby, KEY_A).unwrap().data.coins).to.equal(90);
				world.waitUntil(() => coins !== undefined, 60);
				expect(coins).to.equal(110);
				world.wait(5);
				expect(journalOf(world)).never.to.be.ok();
			});
		});
	});

	describe("recovery respects the same locks as the load", () => {
		const Lock = { JobId: "elsewhere", Token: "foreign", Turn: 1, Seq: 3, Time: 1767225600 };

		it("another server's unexpired lock fails the load, and the journal stays undecided", () => {
			play((lobby, world) => {
				plantJournal(world, { State: "Preparing" });
				plant(world, KEY_A, POINTER, { Lock });
				expect(failureOf(load(lobby, KEY_A)).type).to.equal("profile_locked");
				expect(journalOf(world)!.State).to.equal("Preparing");
			});
		});

		it("an expired lock is removed by the settling write", () => {
			play((lobby, world) => {
				plantJournal(world);
				plant(world, KEY_A, POINTER, { Lock });
				world.wait(250);
				expect(load(lobby, KEY_A).unwrap().data.coins).to.equal(90);
				expect(lobby.record(KEY_A)!.Lock!.JobId).to.equal(lobby.server.platform.jobId);
			});
		});

		it("it fails if another server takes the lock meanwhile", () => {
			play((lobby, world) => {
				plantJournal(world);
				plant(world, KEY_A);
				world.faults.add({
					service: "DataStore",
					op: "UpdateAsync",
					key: POINTER.Key,
					count: 1,
					effect: "delay",
					seconds: 2,
				});
				world.after(1, () => plant(world, KEY_A, POINTER, { Lock }));
				const failure = failureOf(load(lobby, KEY_A));
				expect(failure.type).to.equal("recovery_failed");
				expectText(failure.message, `${PREFIX}transaction participant is still owned`);
				expect(lobby.record(KEY_A)!.Lock!.Token).to.equal("foreign");
				expect(lobby.coins(KEY_A)).to.equal(100);
			});
		});
	});

	describe("a failed recovery returns its reason at once and leaves the record unchanged", () => {
		it("malformed pending transaction", () => {
			play((lobby, world) => {
				for (const pointer of ["text", 7, {}, { Key: "CKTxn_x" }, { Token: "t" }, { Key: 1, Token: "t" }]) {
					plant(world, KEY_A, pointer);
					failsBy(lobby, world, "malformed pending transaction");
				}
			});
		});

		it("transaction journal is missing or invalid", () => {
			play((lobby, world) => {
				plant(world, KEY_A);
				failsBy(lobby, world, "transaction journal is missing or invalid");
				const broken: ReadonlyArray<Partial<Record<keyof Journal, unknown>>> = [
					{ Kind: "Other" },
					{ Token: "other" },
					{ State: "Done" },
					{ Entries: 7 },
				];
				for (const change of broken) {
					plantJournal(world, change as Partial<Journal>);
					failsBy(lobby, world, "transaction journal is missing or invalid");
				}
			});
		});

		it("transaction participant is missing or invalid", () => {
			play((lobby, world) => {
				plant(world, KEY_A);
				plantJournal(world, { Entries: { [KEY_B]: { Data: { coins: 110 }, Seen: [] } } });
				failsBy(lobby, world, "transaction participant is missing or invalid");
				plantJournal(world, { Entries: { [KEY_A]: { Seen: [] } as never } });
				failsBy(lobby, world, "transaction participant is missing or invalid");
			});
		});

		it("a read that failed is reported as the backend's own error instead", () => {
			play((lobby, world) => {
				plantJournal(world);
				plant(world, KEY_A);
				world.faults.add({ service: "DataStore", key: POINTER.Key, effect: "failBefore" });
				const failure = failureOf(load(lobby, KEY_A));
				expect(failure.type).to.equal("roblox");
				expect(failure.message.find(PREFIX, 1, true)[0]).never.to.be.ok();
				expect(lobby.coins(KEY_A)).to.equal(100);
				expect(lobby.record(KEY_A)!.Lock).never.to.be.ok();
			});
		});

		it("a joining player is kicked at once with the load-failure message", () => {
			play((lobby, world) => {
				plant(world, KEY_A);
				const since = world.now();
				lobby.server.join(1);
				world.waitUntil(() => lobby.server.kicks.size() > 0, 30);
				expect(world.now() - since < 4).to.equal(true);
				expectText(lobby.server.kicks[0].message, "could not be loaded");
				expect(lobby.failed[0].cause.type).to.equal("recovery_failed");
			});
		});

		it("but the load succeeds if another server finished the trade and removed the journal (rule 5.6)", () => {
			play((lobby, world) => {
				plant(world, KEY_A);
				world.faults.add({
					service: "DataStore",
					op: "UpdateAsync",
					key: POINTER.Key,
					count: 1,
					effect: "delay",
					seconds: 2,
				});
				world.after(1, () => world.store(STORE).set(KEY_A, recordOf(90)));
				expect(load(lobby, KEY_A).unwrap().data.coins).to.equal(90);
			});
		});
	});

	describe("journal cleanup", () => {
		it("updates the journal twice, or three times if the peer has already finished", () => {
			for (const [peerPoints, updates] of [
				[true, 2],
				[false, 3],
			] as const) {
				play((lobby, world) => {
					plantJournal(world);
					plant(world, KEY_A);
					if (peerPoints) plant(world, KEY_B);
					load(lobby, KEY_A).unwrap();
					expect(world.trace.count({ op: "UpdateAsync", key: POINTER.Key })).to.equal(updates);
					expect(journalOf(world) !== undefined).to.equal(peerPoints);
				});
			}
		});

		it("a failed acknowledgement leaves the journal behind, and the load still succeeds", () => {
			play((lobby, world) => {
				plantJournal(world);
				plant(world, KEY_A);
				world.store(STORE).set(KEY_B, recordOf(110));
				world.faults.add({
					service: "DataStore",
					op: "UpdateAsync",
					key: POINTER.Key,
					nth: 2,
					effect: "failBefore",
				});
				expect(load(lobby, KEY_A).unwrap().data.coins).to.equal(90);
				expect(journalOf(world)!.State).to.equal("Committed");
				expect(lobby.coins(KEY_B)).to.equal(110);
			});
		});

		for (const op of ["GetAsync", "UpdateAsync"]) {
			it(`a peer is not marked as settled if its ${op} fails (rule 5.3)`, () => {
				play((lobby, world) => {
					plantJournal(world);
					plant(world, KEY_A);
					world.store(STORE).set(KEY_B, recordOf(110));
					world.faults.add({ service: "DataStore", op, key: KEY_B, effect: "failBefore" });
					expect(load(lobby, KEY_A).unwrap().data.coins).to.equal(90);
					expect(journalOf(world)!.Settled[KEY_A]).to.equal(true);
					expect(journalOf(world)!.Settled[KEY_B]).never.to.be.ok();
					expect(lobby.record(KEY_B)!.Meta.RefusedTransaction).never.to.be.ok();
				});
			});
		}

		it("a hanging removal does not block the load", () => {
			play((lobby, world) => {
				plantJournal(world, { Settled: { [KEY_B]: true } });
				plant(world, KEY_A);
				world.faults.add({ service: "DataStore", op: "RemoveAsync", effect: "hang" });
				expect(load(lobby, KEY_A).unwrap().data.coins).to.equal(90);
			});
		});

		it("a backend without remove keeps the settled journal", () => {
			simulate({ seed: 1 }, (world) => {
				const bare: BackendFactory = (context) => {
					const inner = dataStoreBackend(context);
					return {
						name: "Bare",
						hasStoreTime: true,
						update(key, transform) {
							return inner.update(key, transform);
						},
						read(key, fresh) {
							return inner.read(key, fresh);
						},
					};
				};
				const lobby = new Game(world, { driver: { backend: bare } }).attach();
				plantJournal(world);
				plant(world, KEY_A);
				plant(world, KEY_B);
				expect(load(lobby, KEY_A).unwrap().data.coins).to.equal(90);
				expect(load(lobby, KEY_B).unwrap().data.coins).to.equal(110);
				const { Settled } = journalOf(world)!;
				expect(Settled[KEY_A] && Settled[KEY_B]).to.equal(true);
			});
		});
	});

	describe("abandonTransaction, for a pointer whose journal is missing (rule 5.8)", () => {
		it("keeps the data, clears that pointer and warns", () => {
			play((lobby, world) => {
				plant(world, KEY_A);
				const profile = load(lobby, KEY_A, { abandonTransaction: POINTER.Token }).unwrap();
				expect(profile.data.coins).to.equal(100);
				expect(lobby.record(KEY_A)!.Meta.PendingTransaction).never.to.be.ok();
				expect(
					lobby.server.warnings.filter((text) => text.find(KEY_A, 1, true)[0] !== undefined).size(),
				).to.equal(1);
				expectText(lobby.server.warnings.join("\n"), "[commit_abandoned]");
			});
		});

		it("has no effect unless it names the pointer's token", () => {
			play((lobby, world) => {
				plant(world, KEY_A);
				failsBy(lobby, world, "transaction journal is missing or invalid");
				expect(failureOf(load(lobby, KEY_A, { abandonTransaction: "other" })).type).to.equal("recovery_failed");
				expect(lobby.record(KEY_A)!.Meta.PendingTransaction).to.be.ok();
			});
		});

		it("has no effect if the journal exists", () => {
			play((lobby, world) => {
				plant(world, KEY_A);
				plantJournal(world);
				expect(load(lobby, KEY_A, { abandonTransaction: POINTER.Token }).unwrap().data.coins).to.equal(90);
			});
		});
	});

	describe("peek resolves a trade pointer without writing (rule 6.4)", () => {
		function peeks(change: Partial<Journal> | undefined, coins: number | string): void {
			play((lobby, world) => {
				plant(world, KEY_A);
				if (change !== undefined) plantJournal(world, change);
				// A new server opens its spill.
				world.wait(1);
				const since = world.now();
				const peeked = lobby.server.run(() => lobby.driver.peek(KEY_A));
				same(peeked.success ? peeked.value!.coins : peeked.error.type, coins, "what peek shows");
				same(world.trace.durableWrites({ service: "DataStore", since }), 0, "the number of writes");
				check(lobby.record(KEY_A)!.Meta.PendingTransaction !== undefined, "the pointer is gone");
			});
		}

		it("returns the journal's data for a committed, unsettled trade", () => peeks({}, 90));
		it("returns the record's data for a committed, settled trade", () =>
			peeks({ Settled: { [KEY_A]: true } }, 100));
		it("returns the record's data for an undecided trade", () => peeks({ State: "Preparing" }, 100));
		it("returns the record's data for an aborted trade", () => peeks({ State: "Aborted" }, 100));
		it("returns unresolved_transaction if the journal is missing or belongs to another trade", () => {
			peeks(undefined, "unresolved_transaction");
			peeks({ Token: "other" }, "unresolved_transaction");
			peeks({ Entries: {} }, "unresolved_transaction");
		});

		it("uses the journal's data only if the record still points at it", () => {
			play((lobby, world) => {
				plant(world, KEY_A);
				plantJournal(world);
				world.faults.add({
					service: "DataStore",
					op: "GetAsync",
					key: POINTER.Key,
					count: 1,
					effect: "delay",
					seconds: 2,
				});
				world.after(1, () => world.store(STORE).set(KEY_A, recordOf(77)));
				expect(lobby.server.run(() => lobby.driver.peek(KEY_A)).unwrap()!.coins).to.equal(77);
			});
		});

		it("returns unresolved_transaction for a malformed pointer, and the backend's error for a failed read", () => {
			play((lobby, world) => {
				plant(world, KEY_A, "text");
				expect(failureOf(lobby.server.run(() => lobby.driver.peek(KEY_A))).type).to.equal(
					"unresolved_transaction",
				);
				plant(world, KEY_A);
				plantJournal(world);
				world.faults.add({ service: "DataStore", key: POINTER.Key, effect: "failBefore" });
				expect(failureOf(lobby.server.run(() => lobby.driver.peek(KEY_A))).type).to.equal("roblox");
			});
		});
	});

	describe("trade recovery on other backends", () => {
		/** Two acquires and two saves, then the six writes of the trade. */
		const BEFORE = 4;

		it("Memory: a trade stays atomic if it is interrupted after any write", () => {
			for (let writes = 0; writes <= 6; writes++) {
				simulate({ seed: 1 }, (world) => {
					const shared = new MemoryRecords();
					const cut = failing(memoryBackend(shared), (nth) => nth <= BEFORE + writes);
					const outcome = tradeOver(world, cut, memoryBackend(shared));
					same(outcome, writes < 4 ? "100/100" : "90/110", `the outcome after write ${writes}`);
				});
			}
		});

		it("Http with preconditions enforced: a trade stays atomic if it is interrupted after any write", () => {
			for (let writes = 0; writes <= 6; writes++) {
				simulate({ seed: 1 }, (world) => {
					const api = new RecordServer();
					world.services.web.serve("https://data.example.com/v1", api.handle);
					const http = httpBackend({ url: "https://data.example.com/v1", remove: true });
					const cut = failing(http, (nth) => nth <= BEFORE + writes);
					const outcome = tradeOver(world, cut, http);
					same(outcome, writes < 4 ? "100/100" : "90/110", `the outcome after write ${writes}`);
					for (const [path] of api.records) {
						const isJournal = path.find("CKTxn_", 1, true)[0] !== undefined;
						// Nobody points at one that was made and no more.
						if (isJournal && writes !== 1) error(`a journal is left after write ${writes}`);
					}
				});
			}
		});

		it("real HTTP with preconditions enforced: a trade stays atomic if interrupted after any write [long]", () => {
			for (let writes = 0; writes <= 6; writes++) {
				const url = startWebServer("enforcing");
				simulate({ seed: 1 }, (world) => {
					const http = httpBackend({ url, remove: true });
					const cut = failing(http, (nth) => nth <= BEFORE + writes);
					same(
						tradeOver(world, cut, http),
						writes < 4 ? "100/100" : "90/110",
						`the outcome after write ${writes}`,
					);
				});
			}
		});

		it("real HTTP: nothing is loaded from a server that ignores preconditions", () => {
			const url = startWebServer("ignoring");
			simulate({ seed: 1 }, (world) => {
				const lobby = new Game(world, { driver: { backend: httpBackend({ url, remove: true }) } }).attach();
				expect(load(lobby, KEY_A).success).to.equal(false);
			});
		});

		it("Http: nothing is loaded from a server that ignores preconditions", () => {
			simulate({ seed: 1 }, (world) => {
				const api = new RecordServer({ ignoresIfMatch: true, ignoresIfNoneMatch: true });
				world.services.web.serve("https://data.example.com/v1", api.handle);
				const backend = httpBackend({ url: "https://data.example.com/v1", remove: true });
				const lobby = new Game(world, { driver: { backend } }).attach();
				expect(load(lobby, KEY_A).success).to.equal(false);
				expect(journalKeys(world).size()).to.equal(0);
			});
		});
	});
};
