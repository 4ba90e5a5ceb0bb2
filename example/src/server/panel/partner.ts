import type { Profile, Result } from "@rbxts/baton";
import type { Inventory } from "../../shared/types";
import { PlayerData, playerData } from "../data";
import { explain } from "../failures";

/** What the partner charges for its item. */
export const PARTNER_PRICE = 10;

/** Loads a profile that belongs to no player, so that one tester is enough for a trade. Yields. */
export function loadPartner(player: Player): Result<Profile<PlayerData>> {
	return playerData.load(`Partner_${player.UserId}`, { waitForLock: true });
}

/** Describes how an interrupted trade was recovered. The partner had the item and no coins before it. Yields. */
export function tradeOutcome(player: Player, own: Inventory, itemId: string): string {
	const partner = loadPartner(player);
	if (!partner.success) return explain(partner.error);
	const { data } = partner.value;
	partner.value.release();
	const [isOwn, isPartners] = [own, data].map(({ items }) => items.some(({ id }) => id === itemId));
	if (isOwn && !isPartners && data.coins === PARTNER_PRICE) return "The trade completed for both sides";
	if (!isOwn && isPartners && data.coins === 0) return "The trade was rolled back for both sides";
	return `NOT ATOMIC: you have the item: ${isOwn}; the partner has it: ${isPartners}, and ${data.coins} coins`;
}
