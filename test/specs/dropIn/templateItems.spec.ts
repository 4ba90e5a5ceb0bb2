import { simulate } from "../../../kit/cloud/simulate";
import { create } from "../../../src/dropIn/profileStore";
import { expectText, holds, same } from "../assertions";

interface Gift {
	readonly pet?: string;
	readonly reconciles?: boolean;
	readonly listsGiver?: boolean;
	readonly commits?: boolean;
	/** The reason that each trade must give for not being stored. */
	readonly problem?: string;
}

/** Two players each give a pet to a third. The template has a kitten. Returns the warnings about `Reconcile`. */
function warningsOf({
	pet = "kitten",
	reconciles = true,
	listsGiver = true,
	commits = true,
	problem,
}: Gift): Array<string> {
	let warnings = new Array<string>();
	simulate({ seed: 1 }, (world) => {
		const server = world.startServer();
		server.run(() => {
			const store = create(server.platform).New("Players", { pets: new Map([["kitten", { level: 1 }]]) });
			const receiver = store.StartSessionAsync("cy");
			for (const key of ["ann", "bob"]) {
				const giver = store.StartSessionAsync(key);
				if (reconciles) giver.Reconcile();
				giver.Data.pets.set("dragon", { level: 1 });
				const [isStored, reason] = store.TradeAsync(listsGiver ? [giver, receiver] : [receiver], () => {
					receiver.Data.pets.set(key, giver.Data.pets.get(pet)!);
					giver.Data.pets.delete(pet);
					return commits;
				});
				same(`${isStored} ${reason}`, `${problem === undefined} ${problem}`, "the trade's outcome");
				same(
					`${giver.Data.pets.has(pet)} ${receiver.Data.pets.has(key)}`,
					`${!isStored} ${isStored}`,
					"who has the pet",
				);
			}
		});
		warnings = server.warnings.filter((text) => holds(text, "Reconcile"));
	});
	return warnings;
}

export = () => {
	for (const listsGiver of [true, false]) {
		it(`a trade is rejected, and warns once, if it removes an item of the template from ${listsGiver ? "a listed" : "an unlisted"} profile`, () => {
			const warnings = warningsOf({ listsGiver, problem: "unstorable" });
			expect(warnings.size()).to.equal(1);
			expectText(warnings[0], 'removes Data.pets.kitten from "ann" in store "Players"', "[edit_rejected]");
		});
	}

	it("a trade does not warn without Reconcile, for another item, or if it is cancelled", () => {
		for (const gift of [{ reconciles: false }, { pet: "dragon" }, { commits: false, problem: "cancelled" }])
			expect(warningsOf(gift).join()).to.equal("");
	});
};
