import { Players } from "@rbxts/services";
import { CAPACITY, EARN_SECONDS, SHOP } from "../shared/settings";
import { newItem, playerData } from "./data";
import { explain, NOT_LOADED } from "./failures";

const earnedAt = new Map<Player, number>();
Players.PlayerRemoving.Connect((player) => earnedAt.delete(player));

export function earn(player: Player): string {
	const profile = playerData.profileOf(player);
	if (profile === undefined) return NOT_LOADED;
	if (os.clock() - (earnedAt.get(player) ?? -math.huge) < EARN_SECONDS) return "You are clicking too fast";
	earnedAt.set(player, os.clock());
	const result = profile.increment("coins", 1);
	return result.success ? "You earned a coin" : explain(result.error);
}

/** Does not yield, so a second click cannot run between the check and the payment. */
export function buyFromShop(player: Player, kind: unknown): string {
	const listing = SHOP.find((each) => each.kind === kind);
	if (listing === undefined) return "The shop does not sell that";
	const profile = playerData.profileOf(player);
	if (profile === undefined) return NOT_LOADED;
	if (profile.data.coins < listing.price) return "You cannot pay that";
	if (profile.data.items.size() >= CAPACITY) return "Your inventory is full";
	const item = newItem(listing.kind, player);
	const result = profile.edit((data) => {
		data.coins -= listing.price;
		data.items.push(item);
	});
	return result.success ? `You bought a ${item.kind}` : explain(result.error);
}
