/** The receipt fields that differ between purchases. */
export interface Purchase {
	readonly userId: number;
	readonly productId: number;
	readonly purchaseId: string;
}

/** What a script gave to `BindReceiptHandler`. */
interface BoundHandler {
	readonly kind: Enum.ReceiptType;
	readonly decide: (receipt: object) => Enum.ReceiptDecision;
	readonly products?: ReadonlyArray<number>;
}

/** The handler that names the product, else one for all products. */
function boundHandler(market: MarketplaceService, productId: number): BoundHandler | undefined {
	const { ReceiptHandlers } = market as unknown as { ReceiptHandlers: Array<BoundHandler> };
	const handlers = ReceiptHandlers.filter(({ kind }) => kind === Enum.ReceiptType.DeveloperProduct);
	return (
		handlers.find(({ products }) => products?.includes(productId)) ??
		handlers.find(({ products }) => products === undefined)
	);
}

/** Calls the game's receipt handler, and returns its result as the name of a `ProductPurchaseDecision`. Yields. */
export function processReceipt(dataModel: DataModel, { userId, productId, purchaseId }: Purchase): string {
	const market = dataModel.GetService("MarketplaceService");
	const receipt = {
		PlayerId: userId,
		ProductId: productId,
		PurchaseId: purchaseId,
		PlaceIdWherePurchased: dataModel.PlaceId,
		CurrencySpent: 1,
		CurrencyType: Enum.CurrencyType.Robux,
	};
	const bound = boundHandler(market, productId);
	if (bound !== undefined) {
		const decision = bound.decide({ ...receipt, ReceiptType: bound.kind });
		return decision === Enum.ReceiptDecision.Processed ? "PurchaseGranted" : "NotProcessedYet";
	}
	const decide = market.ProcessReceipt as unknown as ((receipt: object) => Enum.ProductPurchaseDecision) | undefined;
	if (decide === undefined)
		error(
			"The game cannot process a purchase. Set MarketplaceService.ProcessReceipt or call BindReceiptHandler first.",
			0,
		);
	return decide(receipt).Name;
}
