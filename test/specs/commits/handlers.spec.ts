import { editing, trade, transaction } from "../../../src";
import { must } from "../assertions";
import { coreOf } from "../session/inside";
import { ANN, BOB, CAT, PetShop, playPets } from "./petShop";

/** What an `onChanged` handler of Cat does between the halves of Ann's gift to her. */
const REACTIONS: ReadonlyArray<[string, (shop: PetShop) => unknown]> = [
	[
		"a transaction of the getter",
		(shop) => transaction([shop.of(CAT)], (ctx) => ctx.edit(shop.of(CAT), (data) => (data.coins += 1))),
	],
	[
		"a trade of the giver",
		(shop) =>
			trade(
				shop.of(ANN),
				shop.of(BOB),
				editing((ann) => (ann.coins += 1)),
			),
	],
	["a save", (shop) => shop.of(CAT).save()],
	["a release", (shop) => shop.of(CAT).release()],
];

export = () => {
	for (const [what, react] of REACTIONS) {
		it(`rule E4: a crash does not split a transfer if an onChanged handler starts ${what} between its edits`, () => {
			for (const phase of [0, 1, 2]) {
				for (const seconds of [0.3, 1, 2, 3.5]) {
					playPets((shop, other, world) => {
						world.wait(phase);
						shop.of(CAT).onChanged.once(() => react(shop));
						shop.give(ANN, CAT);
						world.wait(seconds);
						shop.server.crash();
						const owners = other.owners();
						must([`${ANN}`, `${CAT}`].includes(owners), `a crash after ${seconds} s: "${owners}" have it`);
					});
				}
			}
		});
	}

	it("a game's thread that waits for a profile never resumes inside a transaction's function, where update throws", () => {
		playPets((shop, _, world) => {
			const cat = shop.of(CAT);
			const answers = new Set<boolean>();
			// As an escrow does, whose time to save again has come in that very frame.
			const edits = () => answers.add(pcall(() => cat.update((data) => data))[0]).has(false);
			shop.start(() => coreOf(cat).changes.until(edits));
			world.wait(1);
			shop.run(() => REACTIONS[0][1](shop));
			expect([...answers].join()).to.equal("true");
		});
	});

	it("rule E2: a transaction started in an onChanged handler takes effect in the same frame", () => {
		playPets((shop, _, world) => {
			const cat = shop.of(CAT);
			const seen = new Array<number>();
			cat.onChanged.connect(() => seen.push(world.now()));
			cat.onChanged.once(() => REACTIONS[0][1](shop));
			shop.pay(CAT);
			world.wait(2);
			expect(`${cat.data.coins} ${seen[1] - seen[0]}`).to.equal("2 0");
		});
	});
};
