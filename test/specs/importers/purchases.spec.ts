import { simulate } from "../../../kit/cloud/simulate";
import { fromProfileStore } from "../../../src";
import { same } from "../assertions";
import { Coins, KEY, STORE } from "../game";
import { receiptOf, Shop } from "../receipts/shop";

export = () => {
	it("rule S35: fromProfileStore keeps the purchase ids of both libraries' guides, even if the conversion drops them", () => {
		simulate({}, (world) => {
			world.store(STORE).set(KEY, {
				Data: { coins: 100, PurchaseIdCache: ["in the data"] },
				MetaData: { MetaTags: { ProfilePurchaseIds: ["in a meta tag"] } },
				GlobalUpdates: [0, []],
			});
			const importLegacy = fromProfileStore((old) => ({ coins: (old as Coins).coins }));
			const shop = new Shop(world, { driver: { importLegacy } }).attach();
			shop.join();
			for (const id of ["in the data", "in a meta tag"])
				same(`${shop.answer(receiptOf(id))} ${shop.coins()}`, "granted 100", `the purchase ${id}`);
			same(`${shop.answer(receiptOf("new"))} ${shop.coins()}`, "granted 200", "a new purchase");
		});
	});
};
