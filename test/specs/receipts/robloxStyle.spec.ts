import { receipts } from "../../../src";
import { expectText } from "../assertions";
import { play } from "../game";

export = () => {
	it("a product that returns true instead of data is declined, and the warning names editing", () => {
		play((lobby) => {
			const receipt = { PlayerId: lobby.join().player.UserId, ProductId: 1, PurchaseId: "P1" } as ReceiptInfo;
			const decision = lobby.server.run(() => receipts(lobby.driver, { [1]: () => true as never })(receipt));
			expect(decision).to.equal(Enum.ProductPurchaseDecision.NotProcessedYet);
			expectText(lobby.server.warnings.join(), "gets (data, receipt). Wrap it in editing");
		});
	});
};
