function itemsOf(items: ReadonlyArray<EnumItem>): string {
	return items.map(({ Name, Value }) => `${Name} ${Value}`).join(", ");
}

// The enum items whose names or values Baton relies on.
export = () => {
	it("a User's domain types have their current names [docs: DomainType]", () => {
		expect(itemsOf(Enum.DomainType.GetEnumItems())).to.equal("Experience 1, Group 2, OAuth 3, Global 4");
	});

	it("a receipt has two decisions in each of its APIs [docs: ProductPurchaseDecision, ReceiptDecision]", () => {
		expect(itemsOf(Enum.ProductPurchaseDecision.GetEnumItems())).to.equal("NotProcessedYet 0, PurchaseGranted 1");
		expect(itemsOf(Enum.ReceiptDecision.GetEnumItems())).to.equal("NotProcessedYet 0, Processed 1");
	});

	it("budgets are named by the kind of store and of request [docs: DataStoreRequestType]", () => {
		const { StandardRead, StandardWrite, StandardList, OrderedWrite } = Enum.DataStoreRequestType;
		expect(itemsOf([StandardRead, StandardWrite, StandardList, OrderedWrite])).to.equal(
			"StandardRead 9, StandardWrite 10, StandardList 11, OrderedWrite 14",
		);
	});
};
