import { transaction } from "@rbxts/baton";
import { isUserId } from "./checks";
import { gift, NOT_LOADED, playerData } from "./data";

/** Gives the player's first item to a friend, who may be offline. */
export function give(player: Player, friendId: unknown): string {
	if (!isUserId(friendId) || friendId === player.UserId) return "Enter a valid user ID";
	const mine = playerData.profileOf(player);
	if (mine === undefined) return NOT_LOADED;
	// The item leaves the player and reaches the friend, or neither happens.
	const result = transaction([mine], (ctx) => {
		const data = ctx.get(mine);
		if (data.items.isEmpty()) return false;
		const [item] = data.items;
		ctx.edit(mine, ({ items }) => items.shift());
		ctx.send(gift, friendId, item);
	});
	if (!result.success) return result.error.message;
	return result.value === "committed" ? "You gave your item away" : "You have no item";
}
