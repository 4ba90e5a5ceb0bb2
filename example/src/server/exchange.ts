import { Draft, editing, Profile, Result, trade, TransactionOutcome } from "@rbxts/baton";
import { describeOffer } from "../shared/offers";
import { CAPACITY, HISTORY_LENGTH } from "../shared/settings";
import type { Offer } from "../shared/types";
import type { PlayerData } from "./data";

/** One side of a trade, and what it gives. */
export interface Party {
	readonly profile: Profile<PlayerData>;
	readonly offer: Offer;
}

/** Moves an offer. Returns false if an item is missing or equipped. */
function give(from: Draft<PlayerData>, to: Draft<PlayerData>, { items, coins }: Offer): boolean {
	for (const { id } of items) {
		const index = from.items.findIndex((item) => item.id === id);
		if (index < 0 || id === from.equipped) return false;
		to.items.push(from.items.remove(index)!);
	}
	from.coins -= coins;
	to.coins += coins;
	return true;
}

function canTrade(data: Draft<PlayerData>, gives: Offer, gets: Offer): boolean {
	const gain = gets.items.size() - gives.items.size();
	// A player who is already over the capacity can still trade items away.
	return data.coins >= gives.coins && (gain <= 0 || data.items.size() + gain <= CAPACITY);
}

function addHistory({ history }: Draft<PlayerData>, gave: Offer, { profile, offer }: Party): void {
	history.push({
		at: os.time(),
		partner: profile.player?.UserId,
		gave: describeOffer(gave),
		got: describeOffer(offer),
	});
	if (history.size() > HISTORY_LENGTH) history.shift();
}

/** Exchanges two offers. Both profiles change or neither does, even if the server crashes. Yields. */
export function exchange(first: Party, second: Party): Result<TransactionOutcome> {
	return trade(
		first.profile,
		second.profile,
		editing((a, b) => {
			// The data can have changed since the offers were made, so the checks belong inside the trade.
			if (!canTrade(a, first.offer, second.offer) || !canTrade(b, second.offer, first.offer)) return false;
			if (!give(a, b, first.offer) || !give(b, a, second.offer)) return false;
			addHistory(a, first.offer, second);
			addHistory(b, second.offer, first);
			return true;
		}),
	);
}
