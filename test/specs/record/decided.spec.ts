import { settleDecided } from "../../../src/record/shape";
import { record } from "./records";

const pending = { Id: "x1", Data: { n: 3 }, Migrations: ["a", "b"], JobId: "S1" };
const prepared = record({ Pending: pending }, { Migrations: ["a"] });

// Rules 6.3 and 6.4: a write clears the decided transactions that it names, and nothing else.
export = () => {
	it("finishing a committed transaction gives the record that transaction's data and migrations (rule 0.1)", () => {
		const settled = settleDecided(prepared, [{ id: "x1", outcome: "committed" }]);
		expect(settled.Data).to.equal(pending.Data);
		expect(settled.Meta.Migrations).to.equal(pending.Migrations);
		expect(settled.Pending).to.equal(undefined);
	});

	it("finishing an aborted transaction discards its changes, and keeps the record's data", () => {
		const settled = settleDecided(prepared, [{ id: "x1", outcome: "aborted" }]);
		expect(settled.Data).to.equal(prepared.Data);
		expect(settled.Meta.Migrations).to.equal(prepared.Meta.Migrations);
		expect(settled.Pending).to.equal(undefined);
	});

	it("finishing a transaction changes nothing in a record that is in another transaction, or in none", () => {
		expect(settleDecided(prepared, [{ id: "x2", outcome: "committed" }])).to.equal(prepared);
		expect(settleDecided(prepared)).to.equal(prepared);
		const plain = record();
		expect(settleDecided(plain, [{ id: "x1", outcome: "committed" }])).to.equal(plain);
	});
};
