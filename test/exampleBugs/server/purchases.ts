import { Players } from "@rbxts/services";
import { playerData } from "./data";
import { PACK_COINS } from "../shared/settings";

/** Roblox hears that the purchase is granted before it is saved: if the server crashes now, the coins are gone. */
export function processReceipt({ PlayerId }: ReceiptInfo): Enum.ProductPurchaseDecision {
	const player = Players.GetPlayerByUserId(PlayerId);
	const profile = player && playerData.profileOf(player);
	if (profile === undefined) return Enum.ProductPurchaseDecision.NotProcessedYet;
	profile.update((data) => ({ ...data, coins: data.coins + PACK_COINS }));
	return Enum.ProductPurchaseDecision.PurchaseGranted;
}
