import { boundReceipts, editing, receipts } from "../../../src";
import { expectText, holds, same, thrownBy } from "../assertions";
import { Game } from "../game";
import { openShop, PACK, PACKS, PRODUCT, receiptOf, START } from "./shop";

/** Roblox's callback on a server, and the stored coins at each call of `onGranted`. */
function listen(lobby: Game) {
	const heard = new Array<string>();
	const callback = receipts(lobby.driver, PACKS, {
		onGranted: (player, { PurchaseId }) => heard.push(`${player.UserId} ${PurchaseId} ${lobby.coins()}`),
	});
	return { heard, ask: () => lobby.start(() => callback(receiptOf())) };
}

const ONCE = `7 P1 ${START + PACK}`;

export = () => {
	it("onGranted runs once, after the purchase is stored, however often and on whichever server Roblox retries", () => {
		openShop((shop, world, { player }) => {
			const { heard, ask } = listen(shop);
			for (const seconds of [0, 5, 5]) {
				ask();
				world.wait(seconds);
			}
			same(heard.join(), ONCE, "the calls");
			shop.server.leave(player);
			const other = new Game(world).attach();
			other.join();
			const again = listen(other);
			const asked = again.ask();
			world.wait(5);
			same(asked.answer, Enum.ProductPurchaseDecision.PurchaseGranted, "the answer");
			same(again.heard.size(), 0, "the calls on the next server");
		});
	});

	for (const asksAgain of [false, true]) {
		it(`onGranted runs once if the purchase is stored only after an outage${asksAgain ? ", while Roblox retries the receipt" : ""}`, () => {
			openShop((shop, world) => {
				const { heard, ask } = listen(shop);
				const outage = shop.fault({ effect: "failBefore" });
				const asked = ask();
				world.wait(120);
				same(asked.answer, Enum.ProductPurchaseDecision.NotProcessedYet, "the answer");
				if (asksAgain) ask();
				same(heard.size(), 0, "the calls during the outage");
				outage.remove();
				world.wait(60);
				same(heard.join(), ONCE, "the calls");
			});
		});
	}

	it("onGranted may yield or throw without changing the decision, and does not run for a rejected purchase", () => {
		openShop((shop, world) => {
			const onGranted = (): void => {
				shop.server.task.wait(30);
				error("no luck");
			};
			const products = { ...PACKS, [PRODUCT + 1]: () => error("sold out") };
			const callback = boundReceipts(shop.driver, products, { onGranted });
			const granted = shop.start(() => callback(receiptOf()));
			shop.start(() => callback(receiptOf("P2", { ProductId: PRODUCT + 1 })));
			world.wait(5);
			same(granted.answer, Enum.ReceiptDecision.Processed, "the answer");
			world.wait(60);
			const failures = shop.server.warnings.filter((text) => holds(text, "[callback_failed]"));
			same(failures.size(), 1, "the warnings");
			expectText(failures[0], "onGranted", "P1", "no luck");
		});
	});

	it("receipts and boundReceipts throw for an invalid or unknown option", () => {
		openShop(({ driver }) => {
			thrownBy(() => receipts(driver, PACKS, { onGranted: 5 as never }), "onGranted.spec", '"onGranted" must be');
			thrownBy(() => boundReceipts(driver, PACKS, { ongranted: print } as never), "onGranted.spec", "no option");
		});
	});

	for (const others of [3, 4]) {
		it(`a product that edits ${others} other profiles changes them all, and ${others > 3 ? "warns with wide_purchase" : "does not warn"}`, () => {
			openShop((shop) => {
				const profiles = new Array<number>(others, 0).map((_, index) => shop.join(100 + index).profile);
				const bonus = editing<{ coins: number }, ReceiptInfo>(() =>
					profiles.forEach((each) => each.increment("coins", 1)),
				);
				shop.run(() => receipts(shop.driver, { [PRODUCT]: bonus })(receiptOf()));
				same(profiles.filter(({ data }) => data.coins === 1).size(), others, "the players with a bonus");
				same(holds(shop.server.warnings.join(), "onGranted [wide_purchase]"), others > 3, "the warning");
			});
		});
	}
};
