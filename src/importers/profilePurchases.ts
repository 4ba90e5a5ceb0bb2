/** The ids under `field`. The libraries' guides keep a list there; some games keep a set. */
function idsAt(owner: unknown, field: string): ReadonlyArray<string> {
	const kept = typeIs(owner, "table") ? (owner as Record<string, unknown>)[field] : undefined;
	const ids = new Array<string>();
	if (!typeIs(kept, "table")) return ids;
	for (const [key, each] of pairs(kept as Map<unknown, unknown>)) {
		if (typeIs(key, "string") && each !== false) ids.push(key);
		else if (typeIs(each, "string")) ids.push(each);
	}
	return ids;
}

/** The `PurchaseId`s that a game has granted, where the guides of ProfileStore and ProfileService keep them. Pure. */
export function profilePurchases(data: unknown, metaTags: unknown): ReadonlyArray<string> {
	return [...idsAt(metaTags, "ProfilePurchaseIds"), ...idsAt(data, "PurchaseIdCache")];
}
