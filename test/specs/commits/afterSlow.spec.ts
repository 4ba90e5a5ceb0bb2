import { editing, trade, transaction } from "../../../src";
import { same } from "../assertions";
import { ANN, BOB, CAT, DAN, keyOf, PetShop, playPets } from "./petShop";

function hatch(shop: PetShop, user: number): unknown {
	const profile = shop.of(user);
	return transaction([profile], (ctx) => ctx.edit(profile, (data) => data.pets.push("egg")));
}

/** What a game does in the frame in which its slow commit returns. */
const SEQUELS: ReadonlyArray<[string, (shop: PetShop) => unknown]> = [
	["the receiver is saved", (shop) => shop.of(CAT).save()],
	["the partner is released", (shop) => shop.of(ANN).release()],
	["a message is sent", (shop) => shop.tip.send(DAN, 1)],
	["the partner commits again", (shop) => hatch(shop, ANN)],
	["the receiver commits", (shop) => hatch(shop, CAT)],
	["the giver's next commit is stuck", (shop) => [shop.outage({ key: keyOf(BOB) }), hatch(shop, BOB)]],
];

export = () => {
	for (const [name, sequel] of SEQUELS) {
		it(`rule E7: a transfer made during a slow commit survives a crash if ${name} right after that commit`, () => {
			for (const kind of ["trade", "transaction"]) {
				for (const seconds of [0.05, 0.3, 1, 4]) {
					playPets((shop, other, world) => {
						const [ann, bob] = [shop.of(ANN), shop.of(BOB)];
						const outage = shop.outage({ key: keyOf(BOB) });
						let isOver = false;
						shop.start(() => {
							if (kind === "trade")
								trade(
									ann,
									bob,
									editing((a, b) => b.pets.push(a.pets.pop()!)),
								);
							else
								transaction([ann, bob], (ctx) => {
									ctx.edit(ann, (data) => data.pets.clear());
									ctx.edit(bob, (data) => data.pets.push("dragon"));
								});
							isOver = true;
							sequel(shop);
						});
						shop.give(BOB, CAT);
						world.wait(9);
						outage.remove();
						world.waitUntil(() => isOver, 60);
						world.wait(seconds);
						shop.server.crash();
						same(other.owners(), `${CAT}`, `the owners, ${seconds} s after a ${kind}`);
					});
				}
			}
		});
	}
};
