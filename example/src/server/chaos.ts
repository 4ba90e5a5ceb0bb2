import type { Chaos, ChaosPlayer } from "@rbxts/baton-kit";
import { COIN_PACK, PACK_COINS, SHOP, START_COINS } from "../shared/settings";
import type { Item, ShownData, TradeView } from "../shared/types";
import { playerData } from "./data";

const viewOf = (player: ChaosPlayer) => player.received("Offer").pop()?.[0] as TradeView | undefined;

function offer(player: ChaosPlayer): void {
	const data = player.replica<ShownData>("PlayerData");
	if (data === undefined) return;
	const ids = data.items.map(({ id }) => id).filter((id) => id !== data.equipped && player.number(1, 3) > 1);
	player.fire("Command", "offer", ids, player.number(0, data.coins));
}

const priceOf = ({ kind }: Item): number => SHOP.find((listing) => listing.kind === kind)?.price ?? 0;

/** `npx baton-kit chaos` plays these actions with faults and forged calls, and reports how a rule can be broken. */
const chaos: Chaos = {
	actions: {
		trade: (player) => {
			const partner = player.partner();
			if (partner === undefined) return;
			// An open trade is only confirmed, because constant changes would stop every countdown.
			if (viewOf(player) === undefined && viewOf(partner) === undefined) {
				player.fire("Command", "invite", partner.userId);
				partner.fire("Command", "accept", player.userId);
				offer(player);
				offer(partner);
				player.receive("Offer");
			}
			for (const each of [player, partner]) {
				const view = viewOf(each);
				if (view?.mine.isConfirmed === false) each.fire("Command", "confirm", view.version);
			}
		},
		"buy, equip or cancel": (player) => {
			const item = player.pick(player.replica<ShownData>("PlayerData")?.items ?? []);
			const roll = player.number(1, 10);
			if (roll === 1) player.fire("Command", "cancel");
			else if (roll === 2) player.fire("Command", "shop", player.pick(SHOP).kind);
			else if (roll === 3 && item !== undefined) player.fire("Command", "equip", item.id);
			else player.fire("Command", "equip");
		},
	},
	products: [COIN_PACK],
	rules: {
		"no coin is made or lost": (calm) => {
			let coins = 0;
			for (const { data } of calm.all(playerData))
				coins += data.items.reduce((sum, item) => sum + priceOf(item), data.coins);
			return calm.same("coins", coins, START_COINS * calm.userIds.size() + PACK_COINS * calm.purchases.size());
		},
		"nobody is in debt": (calm) => calm.all(playerData).every(({ data }) => data.coins >= 0),
		"players own what they have equipped": (calm) =>
			calm
				.all(playerData)
				.every(({ data }) => data.equipped === false || data.items.some(({ id }) => id === data.equipped)),
		"each item is in one place": (calm) => {
			const items = new Array<Item>();
			for (const { data } of calm.all(playerData)) for (const item of data.items) items.push(item);
			const ids = new Set(items.map(({ id }) => id));
			// Each player gets one sword. Bought items count as coins above.
			const swords = items.filter(({ kind }) => kind === "sword").size();
			return (
				calm.same("swords", swords, calm.userIds.size()) ?? calm.same("different IDs", ids.size(), items.size())
			);
		},
	},
};
export = chaos;
