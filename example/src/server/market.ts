import { transaction } from "@rbxts/baton";
import { isPrice, isUserId } from "./checks";
import { NOT_LOADED, payment, playerData, stalls } from "./data";

/** Puts the player's first item up for sale. It stays there while the player is offline. */
export function sell(player: Player, price: unknown): string {
	if (!isPrice(price)) return "Enter a valid price";
	const [mine, stall] = [playerData.profileOf(player), stalls.lockless(`Stall_${player.UserId}`)];
	if (mine === undefined || !stall.success) return NOT_LOADED;
	const result = transaction([mine, stall.value], (ctx) => {
		const data = ctx.get(mine);
		if (data.items.isEmpty() || ctx.get(stall.value).item !== undefined) return false;
		const [item] = data.items;
		ctx.edit(mine, ({ items }) => items.shift());
		ctx.set(stall.value, { price, item });
	});
	if (!result.success) return result.error.message;
	return result.value === "committed" ? "Your item is for sale" : "You have no item, or your stall is full";
}

/** Buys a listed item, unless it costs more than the buyer agreed to. The seller is paid even while offline. */
export function buy(player: Player, sellerId: unknown, maxPrice: unknown): string {
	if (!isUserId(sellerId) || !isPrice(maxPrice)) return "Enter a valid user ID and price";
	const [mine, stall] = [playerData.profileOf(player), stalls.lockless(`Stall_${sellerId}`)];
	if (mine === undefined || !stall.success) return NOT_LOADED;
	const result = transaction([mine, stall.value], (ctx) => {
		const [data, { price, item }] = [ctx.get(mine), ctx.get(stall.value)];
		if (item === undefined || price > maxPrice || data.coins < price) return false;
		ctx.edit(mine, (draft) => {
			draft.coins -= price;
			draft.items.push(item);
		});
		ctx.set(stall.value, { price: 0 });
		ctx.send(payment, sellerId, price);
	});
	if (!result.success) return result.error.message;
	return result.value === "committed" ? "You bought it" : "You cannot pay, or it is gone";
}
