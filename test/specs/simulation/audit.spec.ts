import { withServer } from "../../../kit/cloud/simulate";
import { audit } from "../../simulation/impatient/audit";
import { Ledger } from "../../simulation/impatient/ledger";
import { apply, NEW_PURSE, Purse } from "../../simulation/impatient/purse";
import { Told } from "../../simulation/oracle/commitChecker";
import { expectText } from "../assertions";

interface Sale {
	/** Whose half is stored. */
	readonly stored: ReadonlyArray<"seller" | "buyer">;
	readonly told: Told;
}

/** What the judge says of a pet that was sold for 10 coins. */
function verdictOn({ stored, told }: Sale): string {
	let verdict = "";
	withServer({}, (server, world) => {
		const ledger = new Ledger(world);
		const fresh = (): Purse => ({ ...NEW_PURSE, pets: [], acts: [] });
		const purses = { seller: fresh(), buyer: fresh() };
		apply(purses.seller, ledger.move(ledger.begin("pet", server, false), "seller", { coins: -60, gains: 1 }));
		const sale = ledger.begin("sale", server, true);
		sale.told = told;
		const moves = {
			seller: ledger.move(sale, "seller", { coins: 10, loses: 1 }),
			buyer: ledger.move(sale, "buyer", { coins: -10, gains: 1 }),
		};
		for (const key of stored) apply(purses[key], moves[key]);
		audit(
			ledger,
			new Map([
				["seller", purses.seller],
				["buyer", purses.buyer],
			]),
		);
		verdict = ledger.findings.problems.join();
	});
	return verdict;
}

// The judge of the impatient players.
export = () => {
	it("the checker of the fault tests detects a half-saved trade in the totals of both coins and pets", () => {
		expect(verdictOn({ stored: ["seller", "buyer"], told: "committed" })).to.equal("");
		expectText(verdictOn({ stored: ["buyer"], told: "unknown" }), "10 coins have vanished");
		expectText(verdictOn({ stored: ["buyer"], told: "unknown" }), "pet 1 is copied");
		expectText(verdictOn({ stored: ["seller"], told: "unknown" }), "10 coins came from nowhere");
		expectText(verdictOn({ stored: ["seller"], told: "unknown" }), "pet 1 has vanished");
	});

	it("the checker of the fault tests never excuses a wrong result or a half-saved trade", () => {
		expect(verdictOn({ stored: [], told: "unknown" })).to.equal("");
		expectText(verdictOn({ stored: [], told: "committed" }), "called committed");
		expectText(verdictOn({ stored: ["seller", "buyer"], told: "failed" }), "called failed");
		expectText(verdictOn({ stored: ["buyer"], told: "unknown" }), "half of sale");
	});
};
