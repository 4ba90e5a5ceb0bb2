import { same } from "../assertions";
import { ANN, BOB, CAT, playPets } from "../commits/petShop";
import { BUG, plantBug } from "./bug";

export = () => {
	for (const kind of ["trade", "transaction", "guild", "send"] as const) {
		for (const good of [0, 1]) {
			it(`a broken invariant in write ${good + 1} of a ${kind} ends one session, and the commit stays atomic`, () => {
				playPets((shop, other, world) => {
					plantBug(shop, BOB, good);
					const answer = shop.answer(shop.begin(kind));
					world.wait(30);
					same(shop.warned(BUG), 1, "the warnings");
					same([ANN, BOB, CAT].filter((user) => !shop.of(user).active).join(), `${BOB}`, "who is out");
					same(other.owners(), `${answer === "committed" ? BOB : ANN}`, `the owners after ${answer}`);
				});
			});
		}
	}
};
