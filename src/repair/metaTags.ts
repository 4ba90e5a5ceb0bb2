import { profilePurchases } from "../importers/profilePurchases";
import { StoredRecord } from "../record/types";

// ProfileService keeps meta tags beside `Data`. Games note the format of their data there, so a restore puts both back.

interface Tagged {
	readonly MetaData?: { readonly MetaTags?: { readonly ProfilePurchaseIds?: unknown } };
}

function tagsOf(record: object): NonNullable<Tagged["MetaData"]>["MetaTags"] {
	const { MetaData } = record as Tagged;
	return typeIs(MetaData, "table") && typeIs(MetaData.MetaTags, "table") ? MetaData.MetaTags : undefined;
}

/** The purchases that a record has granted, where ProfileService's guide keeps them. Pure. */
export function purchaseIdsOf(record: object): ReadonlyArray<string> {
	return profilePurchases(undefined, tagsOf(record));
}

/** Returns the current list or set of purchase ids, with those of `earlier` that an overwrite has removed from it. */
function withPurchasesOf(earlier: object, current: object): unknown {
	const [ids = {}, known] = [tagsOf(current)!.ProfilePurchaseIds, purchaseIdsOf(current)];
	const lacking = purchaseIdsOf(earlier).filter((id) => !known.includes(id));
	if (lacking.isEmpty() || !typeIs(ids, "table")) return tagsOf(current)!.ProfilePurchaseIds;
	const old = tagsOf(earlier)!.ProfilePurchaseIds as object;
	if (next(ids)[0] === undefined) return old;
	if (1 in old !== 1 in ids) return ids;
	return 1 in ids ? [...lacking, ...(ids as Array<defined>)] : { ...old, ...ids };
}

/** Returns `current` with the meta tags of `earlier`, if both have them, and the purchase ids of both. Pure. */
export function withTagsOf(earlier: StoredRecord, current: StoredRecord): StoredRecord {
	const [tags, now] = [tagsOf(earlier), tagsOf(current)];
	if (tags === undefined || now === undefined) return current;
	const MetaTags = { ...tags, ProfilePurchaseIds: withPurchasesOf(earlier, current) };
	const tagged: StoredRecord & Tagged = { ...current, MetaData: { ...(current as Tagged).MetaData, MetaTags } };
	return tagged;
}
