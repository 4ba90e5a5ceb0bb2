import { boundReceipts } from "../../../src";
import { create } from "../../../src/dropIn/profileStore";
import { same } from "../assertions";
import { receiptOf } from "../receipts/shop";
import { Change, withScene } from "./scene";

export = () => {
	for (const refusal of [Enum.ProductPurchaseDecision.NotProcessedYet, Enum.ReceiptDecision.NotProcessedYet]) {
		it(`a product's handler that returns ${refusal} without a change declines the purchase`, () => {
			withScene({}, (scene) => {
				same(
					scene.buy(() => refusal),
					false,
					"the grant",
				);
				same(
					scene.buy(async () => refusal),
					false,
					"the grant",
				);
				same(scene.lobby.record()!.Meta.TransactionIds?.size() ?? 0, 0, "the stored purchase ids");
			});
		});

		it(`a product's handler that returns ${refusal} after changing any profile grants the purchase, and warns`, () => {
			for (const changed of $range(0, 3)) {
				withScene({}, (scene) => {
					const dropIn = create(scene.lobby.server.platform).New("T", { coins: 0 }).StartSessionAsync("a");
					const guild = scene.guild();
					const changes: Array<Change> = [
						(data) => data.coins++,
						() => scene.bob.increment("coins", 1),
						() => guild.increment("coins", 1),
						() => dropIn.Data.coins++,
					];
					same(
						scene.buy((data) => [changes[changed](data), refusal][1]),
						true,
						"the grant",
					);
					scene.expectWarnings("cancel_ignored");
				});
			}
		});
	}

	it("a product that changes nothing warns, unless it returns true", () => {
		const empty: Array<Change> = [() => 500, () => ({}), () => Enum.ProductPurchaseDecision.PurchaseGranted];
		withScene({ strict: true }, (scene) => {
			same(scene.buy(() => true) && scene.buy(async () => true), true, "the grants");
			scene.expectWarnings();
			for (const change of empty) same(scene.buy(change), true, "the grant");
			scene.buy(() => {});
			boundReceipts(scene.lobby.driver, (data) => ({ ...data }))(receiptOf("copy"));
			same(scene.lobby.warned("[empty_purchase]"), empty.size() + 2, "the warnings");
		});
	});
};
