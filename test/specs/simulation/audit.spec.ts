import { withServer } from "../../../kit/cloud/simulate";
import { audit } from "../../simulation/impatient/audit";
import { Ledger } from "../../simulation/impatient/ledger";
import { apply, NEW_PURSE, Purse } from "../../simulation/impatient/purse";
import { Told } from "../../simulation/operations";
import { expectText } from "../assertions";

interface Sale {
	/** Whose half is stored. */
	readonly stored: ReadonlyArray<"seller" | "buyer">;
	/** The answer of a trade. Without one, they are two plain edits. */
	readonly told?: Told;
	readonly crashAfter?: number;
}

/** What the judge says of a pet that was sold for 10 coins. */
function verdictOn({ stored, told, crashAfter }: Sale): string {
	let verdict = "";
	withServer({}, (server, world) => {
		const ledger = new Ledger(world);
		const fresh = (): Purse => ({ ...NEW_PURSE, pets: [], acts: [] });
		const purses = { seller: fresh(), buyer: fresh() };
		apply(purses.seller, ledger.move(ledger.begin("pet", server, false), "seller", { coins: -60, gains: 1 }));
		const sale = ledger.begin("sale", server, told !== undefined);
		sale.told = told;
		const moves = {
			seller: ledger.move(sale, "seller", { coins: 10, loses: 1 }),
			buyer: ledger.move(sale, "buyer", { coins: -10, gains: 1 }),
		};
		for (const key of stored) apply(purses[key], moves[key]);
		world.wait(crashAfter ?? 0);
		if (crashAfter !== undefined) server.crash();
		audit(
			ledger,
			new Map([
				["seller", purses.seller],
				["buyer", purses.buyer],
			]),
		);
		verdict = ledger.broken.join();
	});
	return verdict;
}

// The judge of the impatient players.
export = () => {
	it("half of two plain edits shows in the sum and among the pets, also after a crash", () => {
		expect(verdictOn({ stored: ["seller", "buyer"] })).to.equal("");
		expectText(verdictOn({ stored: ["buyer"] }), "10 coins have vanished, pet 1 is copied");
		expectText(verdictOn({ stored: ["seller"], crashAfter: 1 }), "10 coins came from nowhere, pet 1 has vanished");
	});

	it("both edits may be lost only shortly before a crash", () => {
		expect(verdictOn({ stored: [], crashAfter: 3 })).to.equal("");
		expectText(verdictOn({ stored: [], crashAfter: 6 }), "is lost");
		expectText(verdictOn({ stored: [] }), "is lost");
	});

	it("no crash excuses a false answer or half a trade", () => {
		expect(verdictOn({ stored: [], told: "unknown" })).to.equal("");
		expectText(verdictOn({ stored: [], told: "committed", crashAfter: 1 }), "called committed");
		expectText(verdictOn({ stored: ["seller", "buyer"], told: "failed", crashAfter: 1 }), "called failed");
		expectText(verdictOn({ stored: ["buyer"], told: "unknown", crashAfter: 1 }), "half of sale");
	});
};
