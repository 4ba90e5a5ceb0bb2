import { receipts } from "../../../src";
import { Generation, TAILS_NAME } from "../../../src/tails/generation";
import { same } from "../assertions";
import { STORE } from "../game";
import { RECENT_RELEASES } from "../releases/builds";
import { ANN, BOB, CAT, GUILD, keyOf, PetShop, playPets } from "./petShop";
import { getStuckUndoing, state, WHOLE } from "./stuckShop";

export = () => {
	for (const how of ["crash", "close"]) {
		const finish = (shop: PetShop) => (how === "crash" ? shop.server.crash() : shop.desert());

		for (const kind of ["guild", "send"] as const) {
			it(`rule E15: a ${how} keeps the edits after an undone ${kind} transaction, and nothing of it`, () => {
				playPets((shop, other, world) => {
					shop.outage({ key: keyOf(BOB), effect: "loseAnswer" });
					shop.begin(kind);
					world.wait(2);
					shop.outage();
					world.waitUntil(() => !shop.of(ANN).data.pets.isEmpty(), 120);
					shop.give(ANN, CAT);
					shop.pay(BOB);
					world.wait(8);
					finish(shop);
					same(state(other), WHOLE, "the data");
					same(other.tips(), 0, "Dan's coins");
					same(other.run(() => other.driver.peek(GUILD)).unwrap()?.coins, 0, "the guild's coins");
				});
			});
		}

		it(`rule E15: an undone trade and a stuck purchase share a will at a ${how}`, () => {
			playPets((shop, other, world) => {
				getStuckUndoing(shop, "failBefore");
				const process = receipts(shop.driver, { 1: (data) => ({ ...data, pets: [...data.pets, "phoenix"] }) });
				shop.start(() => process({ PlayerId: CAT, ProductId: 1, PurchaseId: "p" } as ReceiptInfo));
				world.waitUntil(() => shop.of(CAT).data.pets.includes("phoenix"), 60);
				shop.give(CAT, ANN, "phoenix");
				world.wait(8);
				finish(shop);
				same(`${state(other)} ${other.owners("phoenix")}`, `${WHOLE} ${ANN}`, "the data");
			});
		});

		for (const user of [ANN, BOB]) {
			it(`rule E21: a ${how} keeps the edits after an undone trade if only record ${user} still fails`, () => {
				playPets((shop, other, world) => {
					const { outages } = getStuckUndoing(shop, "loseAnswer");
					shop.outage({ key: keyOf(user) });
					for (const outage of outages) outage.remove();
					world.wait(20);
					finish(shop);
					same(state(other), WHOLE, "the data");
				});
			});
		}

		it(`rule E15: a ${how} keeps a gift after an undone trade whose partner is erased`, () => {
			playPets((shop, other, world) => {
				const { outages } = getStuckUndoing(shop, "failBefore");
				other.run(() => other.driver.erase(BOB)).unwrap();
				shop.outage({ key: keyOf(ANN) });
				for (const outage of outages) outage.remove();
				world.wait(20);
				finish(shop);
				same(state(other), `${CAT} 0`, "the data");
			});
		});
	}

	it("rule E15: an earlier release that meets the will of an undone trade stores nothing of that trade", () => {
		for (const release of RECENT_RELEASES) {
			playPets(
				(shop, other) => {
					getStuckUndoing(shop, "loseAnswer");
					shop.server.crash();
					same(other.joinUntilIn(BOB).profile.data.pets.size(), 0, "Bob's pets");
				},
				{ release },
			);
		}
	});

	for (const effect of ["loseAnswer", "failBefore"] as const)
		for (const marksAgain of [false, true]) {
			if (effect === "failBefore" && !marksAgain) continue;
			it(`rule T4a.3: a kept mark does not hide a later ${marksAgain ? "mark" : "spill"} (${effect})`, () => {
				playPets((shop, other, world) => {
					const outage = shop.outage();
					shop.start(() => shop.of(CAT).edit((data) => (data.plot = "x".rep(50_000))));
					for (const user of [ANN, BOB]) shop.pay(user);
					const blocked = other.outage({ key: keyOf(ANN), durableOnly: true });
					const coming = other.coming(ANN);
					world.waitUntil(() => isMarked(shop), 15);
					other.server.leave(coming.player);
					world.wait(25);
					shop.outage({ exceptStore: STORE, effect });
					for (const user of [BOB, CAT]) shop.outage({ key: keyOf(user) });
					outage.remove();
					shop.join(ANN);
					shop.outage({ key: keyOf(ANN) });
					shop.pay(ANN);
					world.wait(40);
					blocked.remove();
					other.join(BOB);
					same(isMarked(shop), true, "whether the mark is kept");
					if (!marksAgain) shop.server.crash();
					same(other.joinUntilIn(ANN).profile.data.coins, 2, "Ann's coins");
				});
			});
		}
};

function isMarked({ world, server }: PetShop): boolean {
	const entry = world.services.memory.memory.inspect(TAILS_NAME, server.jobId)?.value as Generation | undefined;
	return entry?.T?.get(STORE)?.get(keyOf(ANN))?.R === true;
}
