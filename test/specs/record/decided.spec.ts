import { settleDecided } from "../../../src/record/shape";
import { record } from "./records";

const pending = { Id: "x1", Data: { n: 3 }, Migrations: ["a", "b"], JobId: "S1" };
const prepared = record({ Pending: pending }, { Migrations: ["a"] });

// Rules 6.3 and 6.4: a write clears the decided transactions that it names, and nothing else.
export = () => {
	it("settling a committed transaction replaces the record's data and migrations with the pending ones (rule 0.1)", () => {
		const settled = settleDecided(prepared, [{ id: "x1", outcome: "committed" }]);
		expect(settled.Data).to.equal(pending.Data);
		expect(settled.Meta.Migrations).to.equal(pending.Migrations);
		expect(settled.Pending).to.equal(undefined);
	});

	it("settling an aborted transaction discards its pending data and keeps the record's data", () => {
		const settled = settleDecided(prepared, [{ id: "x1", outcome: "aborted" }]);
		expect(settled.Data).to.equal(prepared.Data);
		expect(settled.Meta.Migrations).to.equal(prepared.Meta.Migrations);
		expect(settled.Pending).to.equal(undefined);
	});

	it("settling a transaction changes nothing in a record where another one, or none, is pending", () => {
		expect(settleDecided(prepared, [{ id: "x2", outcome: "committed" }])).to.equal(prepared);
		expect(settleDecided(prepared)).to.equal(prepared);
		const plain = record();
		expect(settleDecided(plain, [{ id: "x1", outcome: "committed" }])).to.equal(plain);
	});
};
