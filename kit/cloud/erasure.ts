import { World } from "./world";

/** An erasure template, as entered on the Creator Hub (Data Stores Manager, RTBF Deletion). */
export interface ErasureRule {
	readonly kind: "Standard Data Store" | "Standard Key" | "Ordered Key";
	/** The store's name, which contains `{UserId}` if the whole store is to be deleted. */
	readonly dataStore: string;
	readonly keyPattern?: string;
	/** Default `global`. */
	readonly scope?: string;
}

/** Roblox's limit for one experience. */
const MOST_RULES = 100;
const TOKEN = "{UserId}";

/**
 * Deletes the keys that match `rules`, as Roblox does for a right-to-erasure request, without notifying any server.
 * Does not yield. Throws if Roblox would reject the rules.
 */
export function eraseUser(world: World, userId: number, rules: ReadonlyArray<ErasureRule>): void {
	if (rules.size() > MOST_RULES)
		error(`An experience can have at most ${MOST_RULES} erasure templates. Pass fewer.`, 2);
	for (const rule of rules) {
		const { kind, dataStore, keyPattern = "", scope = "global" } = rule;
		const isStore = kind === "Standard Data Store";
		const where = isStore ? [dataStore] : [keyPattern, scope];
		if (!where.some((text) => text.find(TOKEN, 1, true)[0] !== undefined)) {
			error(
				`There is no ${TOKEN} in the erasure template for ${dataStore}. Add it, with this capitalization.`,
				2,
			);
		}
		const named = (text: string): string => text.split(TOKEN).join(`${userId}`);
		if (isStore) world.dataStores.removeStore(named(dataStore));
		else if (kind === "Ordered Key")
			world.dataStores.orderedValues(dataStore, named(scope)).delete(named(keyPattern));
		else world.store(dataStore, named(scope)).remove(named(keyPattern));
	}
}
