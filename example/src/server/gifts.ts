import { transaction } from "@rbxts/baton";
import { gift, playerData } from "./data";

/** Gives the player's first item to a friend, who may be offline. */
export function give(player: Player, friendId: unknown): string {
	// A client may send any number, such as 1e300 or NaN.
	const isUserId = typeIs(friendId, "number") && math.abs(friendId) < 2 ** 53;
	if (!isUserId || friendId === player.UserId) return "give needs a friend's user id";
	const mine = playerData.profileOf(player);
	if (mine === undefined) return "Your data are not here";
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
