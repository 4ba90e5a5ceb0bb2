import { Shape, shapeOf } from "../../../src/record/shape";
import { lock, record } from "./records";

function kindOf(value: unknown): Shape["kind"] {
	return shapeOf(value).kind;
}

export = () => {
	describe("a malformed record is distinguished from a missing one, so defaults never replace it", () => {
		it("a stored value is classified as missing, a Baton record or something else", () => {
			expect(kindOf(undefined)).to.equal("nothing");
			expect(kindOf(record())).to.equal("record");
			expect(kindOf(record({ Lock: lock() }))).to.equal("record");
			expect(kindOf({ coins: 5 })).to.equal("other");
			expect(kindOf({})).to.equal("other");
			expect(kindOf("text")).to.equal("other");
			expect(kindOf(5)).to.equal("other");
			expect(kindOf(false)).to.equal("other");
		});

		it("a record is valid with empty tables as its data and lists", () => {
			expect(kindOf({ Data: {}, Meta: { Turn: 0, Migrations: {}, TransactionIds: {}, Flushed: {} } })).to.equal(
				"record",
			);
		});

		it("a record is valid if Data is false, and malformed if Data is missing", () => {
			expect(kindOf(record({ Data: false }))).to.equal("record");
			expect(kindOf({ Meta: { Turn: 0, Migrations: [] } })).to.equal("other");
		});

		it("a record with an unknown top-level field, or with incomplete or invalid fields of Baton's, is malformed", () => {
			expect(kindOf({ ...record(), Extra: 1 })).to.equal("other");
			expect(kindOf({ Data: 1 })).to.equal("other");
			expect(kindOf({ Data: 1, Meta: { Turn: 1 } })).to.equal("other");
			expect(kindOf({ Data: 1, Meta: { Migrations: [] } })).to.equal("other");
			expect(kindOf(record({}, { Turn: -1 }))).to.equal("other");
			expect(kindOf(record({}, { Turn: 1.5 }))).to.equal("other");
			expect(kindOf(record({}, { Migrations: { a: "b" } as never }))).to.equal("other");
			expect(kindOf(record({}, { Migrations: [1] as never }))).to.equal("other");
		});

		it("a record with an invalid session lock is malformed", () => {
			const bad = [
				{ JobId: "" },
				{ Token: 5 },
				{ Turn: 2 },
				{ Seq: -1 },
				{ Time: "now" },
				{ Presence: "yes" },
				{ Tx: 1 },
			];
			for (const change of bad) {
				expect(kindOf(record({ Lock: lock(change as never) }))).to.equal("other");
			}
			expect(kindOf(record({ Lock: true as never }))).to.equal("other");
			expect(kindOf(record({ Lock: lock({ Tx: true, Presence: false }) }))).to.equal("record");
		});

		it("a record with an invalid time of its holder's last write is malformed", () => {
			const note = { Turn: 1, Seq: 2, Time: 900.5 };
			expect(kindOf(record({}, { Written: note }))).to.equal("record");
			for (const bad of [5, {}, { ...note, Turn: -1 }, { ...note, Seq: "2" }, { ...note, Time: "now" }]) {
				expect(kindOf(record({}, { Written: bad as never }))).to.equal("other");
			}
		});

		it("a record with invalid information about its commits, releases or flushes is malformed", () => {
			expect(kindOf(record({}, { TransactionIds: "x" as never }))).to.equal("other");
			expect(kindOf(record({}, { ReleasedToken: 5 as never }))).to.equal("other");
			expect(kindOf(record({}, { RefusedTransaction: false as never }))).to.equal("other");
			expect(kindOf(record({}, { Flushed: ["x"] as never }))).to.equal("other");
			expect(kindOf(record({}, { FlushFloor: "1" as never }))).to.equal("other");
			expect(kindOf(record({ Pending: { Id: "x" } as never }))).to.equal("other");
		});

		it("a record is valid with a corrupt pointer to a journal, but not if it is in both a trade and a transaction", () => {
			expect(kindOf(record({}, { PendingTransaction: "junk" as never }))).to.equal("record");
			const Pending = { Id: "x", Data: 1, Migrations: [], JobId: "S1" };
			expect(kindOf(record({ Pending }))).to.equal("record");
			expect(kindOf(record({ Pending }, { PendingTransaction: { Key: "k", Token: "t" } }))).to.equal("other");
		});

		it("a trade's journal does not count as a player's record", () => {
			expect(
				kindOf({ Kind: "CKTransaction", Token: "t", Id: "i", State: "Preparing", Entries: {}, Settled: {} }),
			).to.equal("other");
		});
	});
};
