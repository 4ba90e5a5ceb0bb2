import { BOB, CAT, KINDS, petOf, playPets } from "./petShop";

export = () => {
	for (const kind of KINDS) {
		it(`rule E8: a commit (${kind}) with later edits succeeds although every DataStore request takes 12 s`, () => {
			playPets((shop, other) => {
				const slow = shop.outage({ effect: "delay", seconds: 12 });
				const commit = shop.begin(kind);
				shop.give(BOB, CAT, petOf(kind));
				expect(shop.answer(commit, 300)).to.equal("committed");
				slow.remove();
				shop.desert();
				expect(other.owners(petOf(kind))).to.equal(`${CAT}`);
			});
		});
	}
};
