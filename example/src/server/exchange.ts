import { editing, Profile, Result, trade, TransactionOutcome } from "@rbxts/baton";
import type { PlayerData } from "./data";

/** Exchanges an item for coins. Both profiles change or neither does, even if the server crashes. Yields. */
export function exchange(
	from: Profile<PlayerData>,
	to: Profile<PlayerData>,
	itemId: string,
	price: number,
): Result<TransactionOutcome> {
	return trade(
		from,
		to,
		editing((seller, buyer) => {
			// The data can have changed since the offer, so the checks belong inside the trade.
			const index = seller.items.findIndex(({ id }) => id === itemId);
			if (index < 0 || buyer.coins < price) return false;
			buyer.items.push(seller.items.remove(index)!);
			buyer.coins -= price;
			seller.coins += price;
		}),
	);
}
