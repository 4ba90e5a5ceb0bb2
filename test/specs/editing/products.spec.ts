import { boundReceipts } from "../../../src";
import { create } from "../../../src/dropIn/profileStore";
import { failureOf, same } from "../assertions";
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

		it(`a product's handler that returns ${refusal} after changing any profile declines the purchase, and changes nothing`, () => {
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
						false,
						"the grant",
					);
					scene.expectCoins("50, 50, 50");
					same(`${guild.data!.coins} ${dropIn.Data.coins}`, "50 0", "the other coins");
				});
			}
		});
	}

	it("a product that edits a lockless profile is declined, and changes nothing", () => {
		withScene({}, (scene) => {
			const guild = scene.guild();
			let problem: unknown;
			same(
				scene.buy((data) => [data.coins++, (problem = failureOf(guild.increment("coins", 1)).type)]),
				false,
				"the grant",
			);
			same(`${problem} ${guild.fetch().unwrap().coins}`, "unsupported 50", "the error and the guild's coins");
			scene.expectCoins("50, 50, 50");
			scene.expectWarnings("edit_rejected", "purchase_deferred");
		});
	});

	it("a product that changes nothing warns, unless it returns true or PurchaseGranted", () => {
		const empty: Array<Change> = [() => 500, () => ({})];
		withScene({}, (scene) => {
			same(scene.buy(() => true) && scene.buy(async () => true), true, "the grants");
			same(
				scene.buy(() => Enum.ProductPurchaseDecision.PurchaseGranted),
				true,
				"the grant",
			);
			scene.expectWarnings();
			for (const change of empty) same(scene.buy(change), true, "the grant");
			scene.buy(() => {});
			boundReceipts(scene.lobby.driver, (data) => ({ ...data }))(receiptOf("copy"));
			same(scene.lobby.warned("[empty_purchase]"), empty.size() + 2, "the warnings");
		});
	});
};
