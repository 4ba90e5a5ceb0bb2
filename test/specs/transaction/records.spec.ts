import { confirmLockless, endLockless, prepareLockless, writeAloneLockless } from "../../../src/record/locklessRecord";
import { hasId } from "../../../src/record/transactionIds";
import { StoredPending, StoredRecord } from "../../../src/record/types";
import { preparing, savingOnce, WriteDecision, WriteRequest, writeUnderLock } from "../../../src/record/write";
import { Decisions } from "../../../src/recovery/decisions";
import { decideMarker, MarkerStore } from "../../../src/recovery/markerStore";
import { Cleanup } from "../../../src/transaction/cleanup";
import { lock, record } from "../record/records";

const REQUEST: WriteRequest = { token: "t1", turn: 1, seq: 1, time: 1010, presence: true };
const PENDING: StoredPending = { Id: "tx", Data: { n: 9 }, Migrations: [], JobId: "S1" };
const FOREIGN: StoredPending = { ...PENDING, Id: "other" };
const POINTER = { Key: "CKTxn_1", Token: "j1" };
const PART = { data: { n: 9 }, migrations: ["m1"] };
const TX_LOCK = { token: "t1", turn: 1 };

function keptOf(decision: { readonly write?: StoredRecord; readonly keep?: string }): string {
	return decision.write !== undefined ? "written" : decision.keep!;
}

function nOf(decision: { readonly write?: StoredRecord }): number {
	return (decision.write!.Data as { n: number }).n;
}

export = () => {
	const prepare = (value: unknown) => writeUnderLock(value, REQUEST, preparing(PENDING, PART));
	const alone = (value: unknown) => writeUnderLock(value, REQUEST, savingOnce("tx", PART));

	describe("a transaction's writes of a session-locked record", () => {
		for (const [title, write] of [
			["a prepare", prepare],
			["a single-profile commit", alone],
		] as const) {
			it(`rule 6.3: ${title} writes nothing over another commit's Pending or pointer`, () => {
				expect(keptOf(write(record({ Lock: lock(), Pending: FOREIGN })))).to.equal("unresolved");
				expect(keptOf(write(record({ Lock: lock() }, { PendingTransaction: POINTER })))).to.equal("unresolved");
				expect(keptOf(write(record({ Lock: lock() })))).to.equal("written");
			});
		}

		it("rule 6.5: a single-profile commit recognizes its stored id, even with a later sequence number", () => {
			const { write } = alone(record({ Lock: lock() }));
			expect(write!.Meta.TransactionIds!.join()).to.equal("tx");
			expect(keptOf(alone(write))).to.equal("mine");
			const later = { ...REQUEST, seq: 5 };
			expect(keptOf(writeUnderLock(write, later, savingOnce("tx", PART)))).to.equal("mine");
		});

		it("I1: a write under another session's lock returns lost, with the record to check for its id", () => {
			const taken = alone(record({ Lock: lock({ Token: "t2" }) }, { TransactionIds: ["tx"] }));
			expect(keptOf(taken)).to.equal("lost");
			const isStamped = (decision: WriteDecision) =>
				decision.write === undefined && decision.keep === "lost" && hasId(decision.record!, "tx");
			expect(isStamped(taken)).to.equal(true);
			expect(isStamped(alone(record({ Lock: lock({ Token: "t2" }) })))).to.equal(false);
		});
	});

	describe("a transaction's writes of a lockless record", () => {
		const ours = record({ Lock: lock({ Tx: true }) });
		const writes = [
			["a prepare", (value: unknown) => prepareLockless(value, { ...TX_LOCK, pending: PENDING })],
			[
				"a single-profile commit",
				(value: unknown) => writeAloneLockless(value, { ...TX_LOCK, id: "tx", part: PART }),
			],
			["a confirmation", (value: unknown) => confirmLockless(value, TX_LOCK)],
		] as const;
		for (const [title, write] of writes) {
			it(`rule 6.5: ${title} returns lost unless the lock's token and turn match`, () => {
				const { Lock } = ours;
				expect(keptOf(write(record()))).to.equal("lost");
				expect(keptOf(write(record({ Lock: { ...Lock!, Token: "t2" } })))).to.equal("lost");
				expect(keptOf(write(record({ Lock: { ...Lock!, Turn: 2 } }, { Turn: 2 })))).to.equal("lost");
			});

			it(`rules 1.1 and 1.2: ${title} releases the lock, sets ReleasedToken and is idempotent`, () => {
				const { write: landed } = write(ours);
				expect(landed!.Lock).to.equal(undefined);
				expect(landed!.Meta.ReleasedToken).to.equal("t1");
				expect(keptOf(write(landed))).to.equal("mine");
			});
		}

		it("rule 6.5: a single-profile commit stores the data and id, but a prepare leaves the data unchanged", () => {
			const [[, prepared], [, written]] = writes;
			expect(nOf(prepared(ours))).to.equal(1);
			expect(nOf(written(ours))).to.equal(9);
			expect(written(ours).write!.Meta.TransactionIds!.join()).to.equal("tx");
		});

		it("rule 6.2: an abort removes its own Pending and lock, and no other transaction's", () => {
			const finish = (value: unknown) =>
				endLockless(value, { token: "t1", aborted: { id: "tx", outcome: "aborted" } });
			for (const value of [ours, record({ Pending: PENDING }), record({ Lock: ours.Lock, Pending: PENDING })]) {
				const { write } = finish(value);
				expect(write!.Lock).to.equal(undefined);
				expect(write!.Pending).to.equal(undefined);
			}
			const others = record({ Lock: lock({ Tx: true, Token: "t2" }), Pending: FOREIGN });
			expect(keptOf(finish(others))).to.equal("done");
		});
	});

	it("I7: a marker's decision is final, and any other stored value is reported as invalid", () => {
		for (const outcome of ["committed", "aborted"] as const) {
			expect(decideMarker(undefined, outcome).write).to.equal(outcome);
			for (const stored of ["committed", "aborted"] as const) {
				const kept = decideMarker(stored, outcome);
				expect(kept.write).to.equal(undefined);
				expect(kept.write === undefined && kept.keep === "decided" && kept.outcome).to.equal(stored);
			}
			const invalid = decideMarker("maybe", outcome);
			expect(invalid.write === undefined && invalid.keep).to.equal("invalid");
		}
	});

	it("rule 6.2: a marker is removed only after the decision, and after a later write has cleaned each record", () => {
		const removed = new Array<string>();
		const markers = {
			remove(id: string) {
				removed.push(id);
			},
		};
		const cleanup = new Cleanup(markers as unknown as MarkerStore, "tx", 2);
		cleanup.seenClean();
		const decisions = new Decisions();
		const before = decisions.noted;
		decisions.note(
			{ id: "tx", outcome: "aborted" },
			() => cleanup.seenClean(),
			() => {},
		);
		decisions.seenClean(before);
		expect(decisions.noted.isEmpty()).to.equal(false);
		decisions.seenClean(decisions.noted);
		expect(removed.size()).to.equal(0);
		cleanup.decided();
		expect(removed.join()).to.equal("tx");
	});
};
