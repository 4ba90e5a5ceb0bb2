import { asTransform } from "../../../src/record/shape";
import { StoredRecord } from "../../../src/record/types";
import { lock, record } from "./records";

const info = { updatedTime: 900, userIds: [7], metadata: { team: "red" } };

/** Writes `change` over a record whose last write was at `updatedTime`, and reads the result at 2000 s. */
function written(stored: StoredRecord, updatedTime: number, change: StoredRecord) {
	const write = asTransform(() => ({ write: change }))(stored, { ...info, updatedTime }).write;
	if (write === undefined) error("nothing was written");
	let heldTime: number | undefined;
	asTransform((_value, time): { write?: undefined } => {
		heldTime = time;
		return {};
	})(write, { ...info, updatedTime: 2000 });
	return { write: write as StoredRecord, heldTime };
}

export = () => {
	describe("rule 9.4: a lock's age counts from its holder's last write, even if others have written since", () => {
		const held = record({ Lock: lock({ Seq: 4 }) });

		it("writes by other servers preserve the time of the holder's last write", () => {
			const first = written(held, 900, { ...held, Data: 1 });
			expect(first.heldTime).to.equal(900);
			const { Turn, Seq, Time } = first.write.Meta.Written!;
			expect([Turn, Seq, Time].join()).to.equal("1, 4, 900");
			expect(written(first.write, 950, { ...first.write, Data: 2 }).heldTime).to.equal(900);
		});

		it("the holder's next write resets the age", () => {
			const noted = written(held, 900, held).write;
			const saved = written(noted, 950, { ...noted, Lock: lock({ Seq: 5 }) });
			expect(saved.heldTime).to.equal(2000);
			expect(saved.write.Meta.Written).to.equal(undefined);
		});

		it("a preserved write time is ignored after a new lock, a release, or a save by the holder", () => {
			const noted = written(held, 900, held).write;
			const taken = lock({ Token: "t2", Turn: 2, Seq: 4 });
			expect(written(noted, 950, { ...noted, Lock: taken }).heldTime).to.equal(2000);
			expect(written(noted, 950, { ...noted, Lock: undefined }).heldTime).to.equal(2000);
			const kept = { ...noted, Lock: lock({ Seq: 5 }) };
			expect(written(kept, 960, kept).heldTime).to.equal(960);
		});

		it("no write time is preserved in an unlocked record, or on a backend without a clock", () => {
			expect(written(record(), 900, record()).write.Meta.Written).to.equal(undefined);
			const timeless = asTransform(() => ({ write: held }))(held, { ...info, updatedTime: undefined });
			expect((timeless.write as StoredRecord).Meta.Written).to.equal(undefined);
		});
	});

	describe("every write keeps the key's metadata and user ids", () => {
		it("keeps the stored metadata, and the stored user ids where none are given", () => {
			const change = asTransform(() => ({ write: record() }))(record(), info);
			expect(change.write !== undefined && change.userIds[0]).to.equal(7);
			expect(change.write !== undefined && change.metadata).to.equal(info.metadata);
		});

		it("writes the given user ids", () => {
			const change = asTransform(() => ({ write: record() }), [8, 9])(record(), info);
			expect(change.write !== undefined && change.userIds.join()).to.equal("8, 9");
		});

		it("a change to a record receives the time of the last write, and its result reaches the caller", () => {
			let seen: number | undefined;
			const decision = { keep: "held" };
			const change = asTransform((_value, updatedTime): { write?: undefined; keep: string } => {
				seen = updatedTime;
				return decision;
			})(record(), info);
			expect(seen).to.equal(900);
			expect(change.write).to.equal(undefined);
			expect(change.report).to.equal(decision);
		});

		it("a new record gets empty user ids and metadata", () => {
			const change = asTransform(() => ({ write: record() }))(undefined, undefined);
			if (change.write === undefined) error("nothing was written");
			expect(change.userIds.size()).to.equal(0);
			expect(next(change.metadata as Map<unknown, unknown>)[0]).to.equal(undefined);
		});
	});
};
