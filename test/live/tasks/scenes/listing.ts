import { DataStoreService } from "@rbxts/services";
import { UNWRITTEN_STORE } from "../../checkStore";
import { retried } from "../retried";
import { Scene } from "../stage";

/** A task starts with a budget of six list requests, and the cleanup needs some. */
const MAX_PAGES = 3;

export const listing: Scene = {
	title: "An unwritten store",
	requests: 0,
	a: ({ found }) => {
		const [, result] = pcall(() => {
			const pages = retried(() => DataStoreService.GetDataStore(UNWRITTEN_STORE).ListKeysAsync("", 0, "", true));
			let count = 1;
			while (!pages.IsFinished && count < MAX_PAGES) {
				pages.AdvanceToNextPageAsync();
				count += 1;
			}
			return `${pages.IsFinished ? "ends at" : "goes beyond"} page ${count}`;
		});
		found.fact("Listing a store that was never written", tostring(result));
	},
};
