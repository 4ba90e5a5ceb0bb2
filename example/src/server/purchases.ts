import { editing, receipts } from "@rbxts/baton";
import { COIN_PACK, PACK_COINS } from "../shared/settings";
import { playerData } from "./data";

/** What a product gives, and the purchase's id, are stored in one write. */
export const processReceipt = receipts(playerData, {
	[COIN_PACK]: editing((data) => (data.coins += PACK_COINS)),
});
