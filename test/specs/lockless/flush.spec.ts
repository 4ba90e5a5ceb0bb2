import { BatonError } from "../../../src/errors";
import { flush } from "../../../src/record/flush";
import { err, ok } from "../../../src/result";
import { claim, lock, record } from "../record/records";
import { textOf } from "../assertions";
import { add, flushing, keepOf, locking, numberIn, refusing, txLock, written } from "./flushes";

const pointer = { Key: "CKTxn_1", Token: "j1" };
const pending = { Id: "x1", Data: { n: 7 }, Migrations: ["a"], JobId: "S1" };

export = () => {
	describe("the write that flushes a lockless key", () => {
		it("creates an unlocked record from the defaults and the edits if the key is missing", () => {
			const { write } = written(
				flush(undefined, undefined, flushing({ updates: [add(5, 3)], migrations: ["a"] })),
			);
			expect(textOf(write)).to.equal(
				textOf({
					Data: { n: 3 },
					Meta: { Turn: 0, Migrations: ["a"], Flushed: { w1: 1_000_000 } },
				}),
			);
		});

		it("applies the edits in order, and records how far this server's edits are applied", () => {
			const updates = [
				add(5, 1),
				{ number: 5, apply: (data: unknown) => ok({ n: (data as { n: number }).n * 10 }) },
			];
			const decision = flush(record(), 1000, flushing({ updates }));
			expect(numberIn(decision)).to.equal(20);
			expect(written(decision).write.Meta.Flushed?.w1).to.equal(1_000_000);
		});

		it("keeps Baton's own fields, but stops a released session from resuming (rule 4.3)", () => {
			const meta = {
				Turn: 4,
				TransactionIds: ["i1"],
				RefusedTransaction: "j0",
				ReleasedToken: "t0",
				Flushed: { w2: 999_000 },
				FlushFloor: 3,
			};
			const { write } = written(flush(record({}, meta), 1000, flushing({ updates: [add(5, 1)] })));
			expect(textOf(write.Meta)).to.equal(
				textOf({
					...meta,
					ReleasedToken: undefined,
					Migrations: [],
					Flushed: { w1: 1_000_000, w2: 999_000 },
				}),
			);
		});

		it("drops an edit that fails on the stored data, and applies the others", () => {
			const decision = written(flush(record(), 1000, flushing({ updates: [add(5, 1), refusing(5), add(6, 1)] })));
			expect(numberIn(decision)).to.equal(3);
			expect(decision.refused.size()).to.equal(1);
			expect(decision.refused[0].index).to.equal(1);
		});

		it("is skipped if there is nothing to apply, clear or lock", () => {
			expect(keepOf(record(), flushing())).to.equal("clean");
			expect(keepOf(undefined, flushing())).to.equal("clean");
		});

		it("rule I14: clears an expired transaction lock even if there are no edits", () => {
			const expired = flushing({ claim: claim({ token: "", storeNow: 2000, txTtlSeconds: 10 }) });
			expect(written(flush(record({ Lock: txLock() }), 1000, expired)).write.Lock).to.equal(undefined);
		});

		it("gives the same result after earlier runs on other data, and writes nothing on its own result", () => {
			const request = flushing({ updates: [add(5, 1), refusing(5)] });
			flush(record({ Data: { n: 100 } }), 1000, request);
			flush(undefined, undefined, request);
			const decision = written(flush(record(), 1000, request));
			expect(numberIn(decision)).to.equal(2);
			expect(decision.refused.size()).to.equal(1);
			// On its own result, as an engine does that missed the commit.
			expect(keepOf(decision.write, request)).to.equal("clean");
		});
	});

	describe("rule 6.6: each server numbers its lockless edits, so that they apply once", () => {
		it("a flush skips the edits whose numbers the record already has for that server", () => {
			const stored = record({}, { Flushed: { w1: 5 } });
			expect(numberIn(flush(stored, 1000, flushing({ updates: [add(4, 100), add(5, 10), add(6, 1)] })))).to.equal(
				2,
			);
		});

		it("a flush that is repeated, or arrives after a newer one, changes nothing", () => {
			const first = flushing({ stamp: 5, updates: [add(5, 1)] });
			const second = flushing({ stamp: 6, updates: [add(5, 1), add(6, 2)] });
			const after = written(flush(record(), 1000, second)).write;
			expect(keepOf(after, first)).to.equal("clean");
			expect(keepOf(after, second)).to.equal("clean");
		});

		it("a flush that resends the edits of an unconfirmed earlier flush does not apply them twice", () => {
			const landed = written(flush(record(), 1000, flushing({ stamp: 5, updates: [add(5, 1)] }))).write;
			const request = flushing({ stamp: 6, updates: [add(5, 1), add(6, 2)] });
			expect(numberIn(flush(landed, 1000, request))).to.equal(4);
		});

		it("a server that the record does not know must use higher numbers than any that the record has forgotten", () => {
			const stored = record({}, { FlushFloor: 5 });
			const decision = flush(stored, 1000, flushing({ updates: [add(5, 1), add(6, 1)] }));
			expect(decision.write === undefined && decision.keep === "renumber" && decision.floor).to.equal(5);
			expect(keepOf(stored, flushing({ updates: [add(6, 1)] }))).to.equal("wrote");
			// With an entry the floor is that of others.
			const known = record({}, { FlushFloor: 50, Flushed: { w1: 4 } });
			expect(keepOf(known, flushing({ updates: [add(5, 1)] }))).to.equal("wrote");
		});

		it("closing a profile removes its number from the record, and its delayed flushes still write nothing", () => {
			const stored = record({}, { Flushed: { w1: 5, w2: 9 }, FlushFloor: 2 });
			const { write } = written(flush(stored, 1000, flushing({ closes: true })));
			expect(textOf(write.Meta.Flushed)).to.equal(textOf({ w2: 9 }));
			expect(write.Meta.FlushFloor).to.equal(5);
			expect(keepOf(write, flushing({ updates: [add(4, 1), add(5, 1)] }))).to.equal("renumber");
			expect(keepOf(write, flushing({ closes: true }))).to.equal("clean");
		});

		it("a flush removes other servers' numbers that are over a day old, and remembers the highest of them", () => {
			const now = 200_000;
			const old = (now - 86_401) * 1000;
			const young = (now - 86_399) * 1000;
			const stored = record({}, { Flushed: { w2: old, w3: young, w4: old - 1 } });
			const request = flushing({
				claim: claim({ token: "", storeNow: now }),
				stamp: now * 1000,
				updates: [add(now * 1000, 1)],
			});
			const { write } = written(flush(stored, now, request));
			expect(textOf(write.Meta.Flushed)).to.equal(textOf({ w1: now * 1000, w3: young }));
			expect(write.Meta.FlushFloor).to.equal(old);
			expect(keepOf(write, flushing({ writer: "w2", updates: [add(old, 1)] }))).to.equal("renumber");
		});

		it("on a backend without a clock, no server's number is removed, however old or numerous", () => {
			const entries: Record<string, number> = {};
			for (let index = 0; index < 300; index++) entries[`other${index}`] = 1;
			const request = flushing({
				claim: claim({ token: "", storeNow: undefined, hasStoreTime: false, wallNow: 1e9 }),
				updates: [add(5, 1)],
			});
			const { write } = written(flush(record({}, { Flushed: entries }), undefined, request));
			let count = 0;
			for (const [_name] of pairs(write.Meta.Flushed!)) count += 1;
			expect(count).to.equal(301);
		});

		it("a server's stored number is the time of its flush, even if its edits were queued days earlier", () => {
			const { write } = written(flush(record(), 1000, flushing({ stamp: 900_000_000, updates: [add(5, 1)] })));
			expect(write.Meta.Flushed?.w1).to.equal(900_000_000);
		});
	});

	describe("rules 2.3 and 6.3: a flush of a record with a lock or an unfinished commit", () => {
		const updates = [add(5, 1)];

		it("writes nothing under an unexpired session lock", () => {
			expect(keepOf(record({ Lock: lock() }), flushing({ updates }))).to.equal("held");
		});

		it("clears an expired session lock, but checks the holder's heartbeat first if it has one", () => {
			const late = { token: "", storeNow: 2000 };
			const { write } = written(flush(record({ Lock: lock() }), 1000, flushing({ updates, claim: claim(late) })));
			expect(write.Lock).to.equal(undefined);
			expect(write.Meta.Turn).to.equal(1);
			const asking = flushing({ updates, claim: claim({ ...late, asksPresence: true }) });
			const decision = flush(record({ Lock: lock({ Presence: true }) }), 1000, asking);
			expect(decision.write === undefined && decision.keep === "held" && decision.needsPresence).to.equal(true);
			const silent = flushing({ updates, claim: claim({ ...late, asksPresence: true, silentToken: "t1" }) });
			expect(keepOf(record({ Lock: lock({ Presence: true }) }), silent)).to.equal("wrote");
		});

		it("writes nothing under a transaction's lock until that expires, after 10 s or its lockTtlSeconds", () => {
			const at = (storeNow: number) =>
				flushing({ updates, claim: claim({ token: "", storeNow, txTtlSeconds: 10 }) });
			expect(keepOf(record({ Lock: txLock() }), at(1010))).to.equal("held");
			expect(keepOf(record({ Lock: txLock() }), at(1011))).to.equal("wrote");
			expect(keepOf(record({ Lock: txLock({ Expires: 20 }) }), at(1020))).to.equal("held");
			expect(keepOf(record({ Lock: txLock({ Expires: 20 }) }), at(1021))).to.equal("wrote");
			const seen = flushing({ updates, claim: claim({ token: "", expiredTxTurn: 1 }) });
			expect(keepOf(record({ Lock: txLock() }), seen)).to.equal("wrote");
		});

		it("rule 1.4: clears a lock that this server left behind only if asked to, and never a running transaction's", () => {
			const own = record({ Lock: txLock({ JobId: "S2" }) });
			expect(keepOf(own, flushing({ updates }))).to.equal("orphan");
			expect(keepOf(own, flushing({ updates, takeOrphan: "t9" }))).to.equal("orphan");
			expect(written(flush(own, 1000, flushing({ updates, takeOrphan: "t1" }))).write.Lock).to.equal(undefined);
			const running = claim({ token: "", otherTokens: new Set(["t1"]) });
			expect(keepOf(own, flushing({ updates, claim: running, takeOrphan: "t1" }))).to.equal("held");
		});

		it("writes nothing over an unresolved transaction or trade, and reports it to the caller", () => {
			const met = flush(record({ Pending: pending }), 900, flushing({ updates }));
			expect(met.write === undefined && met.keep === "pending" && met.pending.Id).to.equal("x1");
			expect(met.write === undefined && met.keep === "pending" && met.updatedTime).to.equal(900);
			expect(keepOf(record({}, { PendingTransaction: pointer }), flushing({ updates }))).to.equal("pointer");
			expect(keepOf(record({ Pending: pending }), locking())).to.equal("pending");
		});

		it("applies a committed transaction or discards an aborted one, and then applies the edits", () => {
			const migrations = ["a"];
			const committed = flushing({ updates, migrations, decided: [{ id: "x1", outcome: "committed" }] });
			const after = flush(record({ Pending: pending }), 1000, committed);
			expect(numberIn(after)).to.equal(8);
			expect(written(after).write.Pending).to.equal(undefined);
			const aborted = flushing({ updates, migrations, decided: [{ id: "x1", outcome: "aborted" }] });
			expect(numberIn(flush(record({ Pending: pending }), 1000, aborted))).to.equal(2);
		});

		it("applies a committed transaction even if there are no edits", () => {
			const request = flushing({ migrations: ["a"], decided: [{ id: "x1", outcome: "committed" }] });
			expect(numberIn(flush(record({ Pending: pending }), 1000, request))).to.equal(7);
		});

		it("returns outdated if a committed transaction's data has a newer migration", () => {
			const stored = record({ Pending: { ...pending, Migrations: ["a", "b"] } });
			const request = flushing({ updates, migrations: ["a"], decided: [{ id: "x1", outcome: "committed" }] });
			expect(keepOf(stored, request)).to.equal("outdated");
		});
	});

	describe("a flush of a record in another format", () => {
		const updates = [add(5, 1)];

		it("writes nothing if the record has newer or different migrations, or is not a Baton record", () => {
			expect(keepOf(record({}, { Migrations: ["a"] }), flushing({ updates }))).to.equal("outdated");
			expect(keepOf(record({}, { Migrations: ["b"] }), flushing({ updates, migrations: ["a"] }))).to.equal(
				"mismatch",
			);
			expect(keepOf({ coins: 1 }, flushing({ updates }))).to.equal("invalid");
		});

		it("stores an older record in migrated form, with the edits applied", () => {
			const request = flushing({ updates, migrations: ["a"], deliver: () => ok({ data: { n: 50 }, taken: [] }) });
			const decision = flush(record(), 1000, request);
			expect(numberIn(decision)).to.equal(51);
			expect(written(decision).write.Meta.Migrations.join()).to.equal("a");
		});

		it("writes nothing if migrating the stored data fails", () => {
			const request = flushing({ updates, deliver: () => err(new BatonError("migration_failed", "no")) });
			expect(keepOf(record(), request)).to.equal("refused");
		});

		it("applies the edits to the result of importLegacy for a legacy value", () => {
			const request = flushing({ updates, importLegacy: (value) => ({ n: (value as { coins: number }).coins }) });
			expect(numberIn(flush({ coins: 4 }, 1000, request))).to.equal(5);
		});
	});

	describe("rule 6.5: a flush that also locks the key for a transaction", () => {
		it("applies the edits, takes the lock and returns the data in one write", () => {
			const decision = written(flush(record(), 1000, locking({ updates: [add(5, 1)], lock: { expires: 20 } })));
			expect(textOf(decision.write.Lock)).to.equal(
				textOf({ JobId: "S2", Token: "t2", Turn: 2, Seq: 0, Time: 1000, Tx: true, Expires: 20 }),
			);
			expect(decision.write.Meta.Turn).to.equal(2);
			expect(textOf(decision.data)).to.equal(textOf({ n: 2 }));
		});

		it("creates a locked record for a missing key, even without edits", () => {
			const decision = written(flush(undefined, undefined, locking()));
			expect(decision.write.Lock?.Turn).to.equal(1);
			expect(decision.write.Meta.Turn).to.equal(1);
			expect(decision.write.Lock?.Expires).to.equal(undefined);
			expect(decision.write.Meta.Flushed).to.equal(undefined);
		});

		it("rule 1.2: recognizes its own lock on a retry and writes nothing, even if the record has a newer migration", () => {
			const stored = record({ Lock: txLock({ JobId: "S2", Token: "t2" }) }, { Migrations: ["newer"] });
			const decision = flush(stored, 1000, locking({ updates: [add(5, 1)] }));
			expect(decision.write === undefined && decision.keep).to.equal("mine");
			expect(decision.write === undefined && decision.keep === "mine" && textOf(decision.data)).to.equal(
				textOf({ n: 1 }),
			);
		});

		it("rule 1.1: takes no lock if it arrives after its own lock was released", () => {
			expect(keepOf(record({}, { ReleasedToken: "t2" }), locking({ updates: [add(5, 1)] }))).to.equal("released");
		});

		it("takes over another transaction's lock only if that has expired", () => {
			const live = record({ Lock: txLock() });
			expect(keepOf(live, locking())).to.equal("held");
			const { write } = written(flush(live, 1000, locking({ claim: claim({ expiredTxTurn: 1 }) })));
			expect(write.Lock?.Token).to.equal("t2");
			expect(write.Lock?.Turn).to.equal(2);
		});
	});
};
