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
	const ids = tagsOf(record)?.ProfilePurchaseIds;
	return typeIs(ids, "table") ? (ids as Array<defined>).filter((id): id is string => typeIs(id, "string")) : [];
}

/** Returns `current` with the meta tags of `earlier`, if both have them, and the purchase ids of both. Pure. */
export function withTagsOf(earlier: StoredRecord, current: StoredRecord): StoredRecord {
	const [tags, now] = [tagsOf(earlier), tagsOf(current)];
	if (tags === undefined || now === undefined) return current;
	const ids = purchaseIdsOf(current);
	// An overwrite may have rolled the ids back too.
	const lacking = purchaseIdsOf(earlier).filter((id) => !ids.includes(id));
	const MetaTags = { ...tags, ProfilePurchaseIds: lacking.isEmpty() ? now.ProfilePurchaseIds : [...lacking, ...ids] };
	const tagged: StoredRecord & Tagged = { ...current, MetaData: { ...(current as Tagged).MetaData, MetaTags } };
	return tagged;
}
