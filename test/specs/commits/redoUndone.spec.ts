import { receipts } from "../../../src";
import { same } from "../assertions";
import { RECENT_RELEASES } from "../releases/builds";
import { ANN, BOB, CAT, GUILD, keyOf, playPets } from "./petShop";
import { ENDS, finish, getStuckUndoing, state, WHOLE } from "./stuckShop";

export = () => {
	for (const how of ENDS) {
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
					finish(shop, how);
					same(state(other), WHOLE, "the data");
					same(other.tips(), 0, "Dan's coins");
					same(other.run(() => other.driver.peek(GUILD)).unwrap()?.coins, 0, "the guild's coins");
				});
			});
		}

		it(`rule E15: an undone trade and a stuck purchase share a redo record at a ${how}`, () => {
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
			it(`rule E21: a ${how} keeps the edits after an undone trade if only record ${user} still fails`, () => {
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

		it(`rule E15: a ${how} keeps a gift after an undone trade whose partner is erased`, () => {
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

	it("rule E15: an earlier release that meets the redo record of an undone trade stores nothing of that trade", () => {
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

	it("rule E15: the edits after a trade has given up outlast a crash or a close, without that trade", () => {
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

	it("rule E20: a trade answers aborted if its redo records had only the edits after it gave up", () => {
		playPets((shop, other) => {
			const { outages, commit } = getStuckUndoing(shop, "failBefore");
			for (const outage of outages) outage.remove();
			same(shop.answer(commit), "aborted", "the answer");
			shop.desert();
			same(state(other), WHOLE, "the data");
		});
	});
};
