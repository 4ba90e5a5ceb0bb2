import { LocklessProfile, transaction } from "@rbxts/baton";
import { isPrice, isUserId } from "./checks";
import { NOT_LOADED, payment, playerData, Stall, stalls } from "./data";

const shopping = new Set<Player>();

/** Opens a user's stall for one request. A player gets one at a time, so that a client cannot use up the request budget. */
function withStall(player: Player, userId: number, request: (stall: LocklessProfile<Stall>) => string): string {
	if (shopping.has(player)) return "Wait for your last request";
	const stall = stalls.lockless(`Stall_${userId}`);
	if (!stall.success) return NOT_LOADED;
	shopping.add(player);
	try {
		return request(stall.value);
	} finally {
		shopping.delete(player);
		stall.value.close();
	}
}

/** Puts the player's first item up for sale. It stays there while the player is offline. */
export function sell(player: Player, price: unknown): string {
	if (!isPrice(price)) return "Enter a valid price";
	const mine = playerData.profileOf(player);
	if (mine === undefined) return NOT_LOADED;
	return withStall(player, player.UserId, (stall) => {
		const result = transaction([mine, stall], (ctx) => {
			const data = ctx.get(mine);
			if (data.items.isEmpty() || ctx.get(stall).item !== undefined) return false;
			const [item] = data.items;
			ctx.edit(mine, ({ items }) => items.shift());
			ctx.set(stall, { price, item });
		});
		if (!result.success) return result.error.message;
		return result.value === "committed" ? "Your item is for sale" : "You have no item, or your stall is full";
	});
}

/** Buys a listed item, unless it costs more than the buyer agreed to. The seller is paid even while offline. */
export function buy(player: Player, sellerId: unknown, maxPrice: unknown): string {
	if (!isUserId(sellerId) || !isPrice(maxPrice)) return "Enter a valid user ID and price";
	const mine = playerData.profileOf(player);
	if (mine === undefined) return NOT_LOADED;
	return withStall(player, sellerId, (stall) => {
		const result = transaction([mine, stall], (ctx) => {
			const [data, { price, item }] = [ctx.get(mine), ctx.get(stall)];
			if (item === undefined || price > maxPrice || data.coins < price) return false;
			ctx.edit(mine, (draft) => {
				draft.coins -= price;
				draft.items.push(item);
			});
			ctx.set(stall, { price: 0 });
			ctx.send(payment, sellerId, price);
		});
		if (!result.success) return result.error.message;
		return result.value === "committed" ? "You bought it" : "You cannot pay, or it is gone";
	});
}
