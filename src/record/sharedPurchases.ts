import { readsAsMarker } from "../data/oddValues";
import { profilePurchases } from "../importers/profilePurchases";
import { carriedIn } from "./payload";
import { KEPT_IDS, receiptId } from "./transactionIds";
import { StoredRecord } from "./types";

/**
 * Adds the purchases that a game on ProfileStore's or ProfileService's API has granted to `TransactionIds`, so that
 * `receipts` skips them (rule S35). They become the oldest ids, and so evict none of Baton's. Call it before the game's
 * code can remove them from the data. Pure.
 */
export function withSharedPurchases(record: StoredRecord, rules: { readonly readsPurchases?: boolean }): StoredRecord {
	if (rules.readsPurchases !== true) return record;
	const { Data, Meta, MetaData } = record as StoredRecord & { readonly MetaData?: { readonly MetaTags?: object } };
	// Meta tags that were recovered from the log or a commit are still in the payload.
	const recovered = typeIs(Data, "table") ? carriedIn(Data)?.MetaTags : undefined;
	const granted = profilePurchases(Data, recovered ?? MetaData?.MetaTags);
	if (granted.isEmpty()) return record;
	const own = Meta.TransactionIds ?? [];
	const known = new Set(own);
	const missing = granted
		.filter((id, index) => index >= granted.size() - KEPT_IDS && !readsAsMarker(id))
		.map(receiptId)
		.filter((id) => !known.has(id));
	return missing.isEmpty() ? record : { ...record, Meta: { ...Meta, TransactionIds: [...missing, ...own] } };
}
