import type { Profile } from "@rbxts/baton";
import type { PlayerData } from "./data";

/** A sale in two steps: while the buyer's data is saved, the seller may leave, and keeps the item as well. */
export function exchange(from: Profile<PlayerData>, to: Profile<PlayerData>, itemId: string) {
	const item = from.data.items.find(({ id }) => id === itemId);
	if (item === undefined) return { success: true, value: "cancelled" };
	to.update((data) => ({ ...data, items: [...data.items, item] }));
	to.save();
	from.update((data) => ({ ...data, items: data.items.filter(({ id }) => id !== itemId) }));
	return { success: true, value: "committed" };
}
