import { receipts } from "../../../src";
import { same } from "../assertions";
import { ANN, BOB, CAT, GUILD, keyOf, playPets } from "./petShop";
import { ENDS, finish, getStuckUndoing, state, WHOLE } from "./stuckShop";

export = () => {
	for (const how of ENDS) {
		for (const kind of ["guild", "send"] as const) {
			it(`rule E15: a ${how} keeps the edits made after a rolled-back transaction (${kind}), and none of its changes`, () => {
				playPets((shop, other, world) => {
					shop.outage({ key: keyOf(BOB), effect: "loseAnswer" });
					shop.begin(kind);
					world.wait(2);
					shop.outage();
					world.waitUntil(() => !shop.of(ANN).data.pets.isEmpty(), 120);
					shop.give(ANN, CAT);
					shop.pay(BOB);
					world.wait(8);
					finish(shop, how);
					same(state(other), WHOLE, "the data");
					same(other.tips(), 0, "Dan's coins");
					same(other.run(() => other.driver.peek(GUILD)).unwrap()?.coins, 0, "the guild's coins");
				});
			});
		}

		it(`rule E15: a ${how} keeps both a stuck purchase and the edits made after a rolled-back trade`, () => {
			playPets((shop, other, world) => {
				getStuckUndoing(shop, "failBefore");
				const process = receipts(shop.driver, { 1: (data) => ({ ...data, pets: [...data.pets, "phoenix"] }) });
				shop.start(() => process({ PlayerId: CAT, ProductId: 1, PurchaseId: "p" } as ReceiptInfo));
				world.waitUntil(() => shop.of(CAT).data.pets.includes("phoenix"), 60);
				shop.give(CAT, ANN, "phoenix");
				world.wait(8);
				finish(shop, how);
				same(`${state(other)} ${other.owners("phoenix")}`, `${WHOLE} ${ANN}`, "the data");
			});
		});

		for (const user of [ANN, BOB]) {
			it(`rule E21: a ${how} keeps the edits made after a rolled-back trade if only player ${user}'s key still fails`, () => {
				playPets((shop, other, world) => {
					const { outages } = getStuckUndoing(shop, "loseAnswer");
					shop.outage({ key: keyOf(user) });
					for (const outage of outages) outage.remove();
					world.wait(20);
					finish(shop, how);
					same(state(other), WHOLE, "the data");
				});
			});
		}

		it(`rule E15: a ${how} keeps a transfer made after a rolled-back trade whose partner is erased`, () => {
			playPets((shop, other, world) => {
				const { outages } = getStuckUndoing(shop, "failBefore");
				other.run(() => other.driver.erase(BOB)).unwrap();
				shop.outage({ key: keyOf(ANN) });
				for (const outage of outages) outage.remove();
				world.wait(20);
				finish(shop, how);
				same(state(other), `${CAT} 0`, "the data");
			});
		});
	}

	it("rule E15: the last release does not apply a rolled-back trade when it finds its redo record", () => {
		playPets(
			(shop, other) => {
				getStuckUndoing(shop, "loseAnswer");
				shop.server.crash();
				same(other.joinUntilIn(BOB).profile.data.pets.size(), 0, "Bob's pets");
			},
			{ build: "released" },
		);
	});

	it("rule E15: edits made after a trade has timed out survive a crash or a shutdown, and the trade does not", () => {
		for (const how of ENDS) {
			for (const effect of ["failBefore", "loseAnswer", "hang"] as const) {
				playPets((shop, other) => {
					getStuckUndoing(shop, effect);
					finish(shop, how);
					same(state(other), WHOLE, `the data after ${effect} and a ${how}`);
					same(other.record(keyOf(ANN))!.Meta.TransactionIds?.size() ?? 0, 0, "the ids that Ann has");
					same(shop.warned("[solo_save_slow]"), 0, "the warnings of a slow save");
					same(shop.warned("[commit_slow]") + other.warned("[edits_dropped]"), 0, "the warnings of a loss");
				});
			}
		}
	});

	it("rule E20: a timed-out trade returns aborted if its redo record held only edits made after the rollback", () => {
		playPets((shop, other) => {
			const { outages, commit } = getStuckUndoing(shop, "failBefore");
			for (const outage of outages) outage.remove();
			same(shop.answer(commit), "aborted", "the answer");
			shop.desert();
			same(state(other), WHOLE, "the data");
		});
	});
};
