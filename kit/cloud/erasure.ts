import { World } from "./world";

/** What the Creator Hub is told about where a user's data are (Data Stores Manager, RTBF Deletion). */
export interface ErasureRule {
	readonly kind: "Standard Data Store" | "Standard Key" | "Ordered Key";
	/** The name of the store; for a whole store, with the user id in it. */
	readonly dataStore: string;
	readonly keyPattern?: string;
	/** Default `global`. */
	readonly scope?: string;
}

/** Roblox takes no more for one experience. */
const MOST_RULES = 100;
const TOKEN = "{UserId}";

/**
 * Erases what the rules find of a user, as Roblox does by itself when somebody asks to be forgotten: on no server, and no
 * server is told. Does not yield. Throws where Roblox would not take the rules.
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
