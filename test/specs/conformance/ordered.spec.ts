import { withServer } from "../../../kit/cloud/simulate";
import { thrownBy } from "../assertions";

// Ordered data stores.
export = () => {
	it("equal values come in a fixed order, which is not that of the keys; ascending is the exact reverse of descending [live]", () => {
		withServer({}, (server) => {
			const orderOf = (ascending: boolean): string => {
				const page = board.GetSortedAsync(ascending, 10).GetCurrentPage();
				return page.map(({ key }) => key).join("");
			};
			const board = server.dataStores.GetOrderedDataStore("Board");
			server.run(() => {
				for (const key of ["m", "b", "x", "a", "q", "c"]) board.SetAsync(key, 5);
				const descending = orderOf(false);
				expect(descending.size()).to.equal(6);
				expect(orderOf(false)).to.equal(descending);
				expect(orderOf(true)).to.equal(descending.reverse());
				expect(descending === "xqmcba" || descending === "abcmqx" || descending === "mbxaqc").to.equal(false);
			});
		});
	});

	it("GetSortedAsync lists by value, within bounds, in pages of up to 100 [docs: OrderedDataStore]", () => {
		withServer({}, (server) => {
			const board = server.dataStores.GetOrderedDataStore("Board");
			server.run(() => {
				for (let value = 1; value <= 5; value++) board.SetAsync(`k${value}`, value * 10);
				const pages = board.GetSortedAsync(false, 2, 20, 40);
				const first = pages.GetCurrentPage();
				expect(first.map(({ value }) => value).join(" ")).to.equal("40 30");
				expect(pages.IsFinished).to.equal(false);
				pages.AdvanceToNextPageAsync();
				expect(pages.GetCurrentPage()[0].key).to.equal("k2");
				expect(pages.IsFinished).to.equal(true);
				thrownBy(() => pages.AdvanceToNextPageAsync(), "No pages to advance to.");
				thrownBy(() => board.GetSortedAsync(true, 101), "106");
			});
		});
	});

	it("an OrderedDataStore holds only integers, and its removals are permanent [docs: OrderedDataStore]", () => {
		withServer({}, (server) => {
			const board = server.dataStores.GetOrderedDataStore("Board");
			server.run(() => {
				thrownBy(() => board.SetAsync("k", 1.5), "103: double is not allowed");
				expect(board.IncrementAsync("k", 3)).to.equal(3);
				expect(board.UpdateAsync("k", (old) => old! + 1)).to.equal(4);
				expect(board.UpdateAsync("k", () => undefined)).to.equal(undefined);
				expect(board.GetAsync("k")).to.equal(4);
				expect(board.RemoveAsync("k")).to.equal(4);
				expect(board.GetAsync("k")).to.equal(undefined);
				expect(server.dataStores.GetDataStore("Board").GetAsync("k")[0]).to.equal(undefined);
			});
		});
	});
};
