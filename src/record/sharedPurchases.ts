import { profilePurchases } from "../importers/profilePurchases";
import { carriedIn } from "./payload";
import { KEPT_IDS, receiptId } from "./transactionIds";
import { StoredRecord } from "./types";

/**
 * Adds the purchases that a game on ProfileStore's or ProfileService's API has granted to `TransactionIds`, so that
 * `receipts` skips them. They become the oldest ids, and so evict none of Baton's. Pure.
 */
export function withSharedPurchases(record: StoredRecord): StoredRecord {
	const { Data, Meta, MetaData } = record as StoredRecord & { readonly MetaData?: { readonly MetaTags?: object } };
	// Meta tags that were recovered from the log or a commit are still in the payload.
	const recovered = typeIs(Data, "table") ? carriedIn(Data)?.MetaTags : undefined;
	const granted = profilePurchases(Data, recovered ?? MetaData?.MetaTags);
	if (granted.isEmpty()) return record;
	const own = Meta.TransactionIds ?? [];
	const known = new Set(own);
	const missing = granted
		.filter((_, index) => index >= granted.size() - KEPT_IDS)
		.map(receiptId)
		.filter((id) => !known.has(id));
	return missing.isEmpty() ? record : { ...record, Meta: { ...Meta, TransactionIds: [...missing, ...own] } };
}
