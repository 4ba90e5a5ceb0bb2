import { receipts } from "../../../src";
import { expectText } from "../assertions";
import { play } from "../game";

export = () => {
	it("a product that returns nothing instead of data is declined, and the warning names editing", () => {
		play((lobby) => {
			const receipt = { PlayerId: lobby.join().player.UserId, ProductId: 1, PurchaseId: "P1" } as ReceiptInfo;
			const decision = lobby.server.run(() => receipts(lobby.driver, { [1]: () => undefined as never })(receipt));
			expect(decision).to.equal(Enum.ProductPurchaseDecision.NotProcessedYet);
			expectText(lobby.server.warnings.join(), "gets (data, receipt). Wrap it in editing");
		});
	});

	it("a product that returns true instead of data is granted without a change", () => {
		play((lobby) => {
			const { player, profile } = lobby.join();
			const receipt = { PlayerId: player.UserId, ProductId: 1, PurchaseId: "P1" } as ReceiptInfo;
			const decision = lobby.server.run(() => receipts(lobby.driver, { [1]: () => true })(receipt));
			expect(decision).to.equal(Enum.ProductPurchaseDecision.PurchaseGranted);
			expect(profile.data.coins).to.equal(0);
			expect(lobby.server.warnings.join()).to.equal("");
		});
	});
};
