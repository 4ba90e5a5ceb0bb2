import { playerData } from "./data";
import { explain, NOT_LOADED } from "./failures";

/** Equips an item, which then cannot be traded. Without an ID, it unequips the current one. */
export function equip(player: Player, itemId: unknown): string {
	const profile = playerData.profileOf(player);
	if (profile === undefined) return NOT_LOADED;
	const item = profile.data.items.find(({ id }) => id === itemId);
	if (item === undefined && itemId !== undefined) return "You do not have that item";
	const result = profile.set("equipped", item?.id ?? false);
	return result.success ? `Equipped: ${item?.kind ?? "nothing"}` : explain(result.error);
}
