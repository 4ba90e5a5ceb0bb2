import type { Profile } from "@rbxts/baton";
import type { Offer } from "../shared/types";
import type { PlayerData } from "./data";

interface Party {
	readonly profile: Profile<PlayerData>;
	readonly offer: Offer;
}

/** A sale in two steps: while the buyer's data is saved, the seller may leave, and keeps the item as well. */
export function exchange({ profile: from, offer }: Party, { profile: to }: Party) {
	const itemId = offer.items[0]?.id;
	const item = from.data.items.find(({ id }) => id === itemId && id !== from.data.equipped);
	if (item === undefined) return { success: true, value: false };
	to.update((data) => ({ ...data, items: [...data.items, item] }));
	to.save();
	from.update((data) => ({ ...data, items: data.items.filter(({ id }) => id !== itemId) }));
	return { success: true, value: "committed" };
}
