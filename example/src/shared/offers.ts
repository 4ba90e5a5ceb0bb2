import type { Offer } from "./types";

/** Returns a text such as "sword, bow, 30 coins". */
export function describeOffer({ items, coins }: Offer): string {
	const parts = items.map(({ kind }) => kind);
	if (coins > 0) parts.push(coins === 1 ? "1 coin" : `${coins} coins`);
	return parts.isEmpty() ? "nothing" : parts.join(", ");
}
