import type { Chaos } from "@rbxts/baton-kit";
import { COIN_PACK, PACK_COINS, START_COINS } from "../shared/settings";
import type { Inventory, Item, Offer } from "../shared/types";
import { playerData } from "./data";

/** `npx baton-kit chaos` plays this through crashes and lost messages, and says how a rule can be broken. */
const chaos: Chaos = {
	actions: {
		offer: (player) => {
			const item = player.replica<Inventory>("PlayerData")?.items[0];
			if (item !== undefined) player.fire("Command", "offer", player.neighbour(), player.number(0, 60), item.id);
		},
		respond: (player) => {
			const offer = player.received("Offer").pop()?.[0] as Offer | undefined;
			if (offer !== undefined)
				player.fire("Command", offer.buyerName === player.name ? "accept" : "cancel", offer.id);
		},
	},
	products: [COIN_PACK],
	rules: {
		"no coin is made or lost": (calm) => {
			let coins = 0;
			for (const { data } of calm.all(playerData)) coins += data.coins;
			return calm.same("coins", coins, START_COINS * calm.userIds.size() + PACK_COINS * calm.purchases.size());
		},
		"each item is in one place": (calm) => {
			const items = new Array<Item>();
			for (const { data } of calm.all(playerData)) for (const item of data.items) items.push(item);
			const ids = new Set(items.map(({ id }) => id));
			const made = calm.userIds.size();
			return calm.same("items", items.size(), made) ?? calm.same("different items", ids.size(), made);
		},
	},
};
export = chaos;
