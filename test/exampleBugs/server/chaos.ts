import { DataDriver, transaction } from "@rbxts/baton";
import type { Chaos } from "@rbxts/baton-kit";
import { START_COINS } from "../shared/settings";
import { playerData } from "./data";
import { platform } from "./panel/faults";

const KEY = "Guild_Foxes";
const guilds = new DataDriver({ name: "Guilds", defaults: { bank: 0 }, platform });

/** The bank is read first and set later: what others have given in between is overwritten. */
function donate(player: Player, coins: number): void {
	const mine = playerData.profileOf(player);
	const [guild, stored] = [guilds.lockless(KEY), guilds.peek(KEY)];
	if (mine === undefined || !guild.success || !stored.success) return;
	const bank = stored.value?.bank ?? 0;
	transaction([mine, guild.value], (ctx) => {
		const purse = ctx.get(mine);
		if (purse.coins < coins) return false;
		ctx.set(mine, { ...purse, coins: purse.coins - coins });
		ctx.set(guild.value, { bank: bank + coins });
	});
}

const chaos: Chaos = {
	actions: { donate: (player) => donate(player.player, player.number(1, 60)) },
	rules: {
		"no coin is made or lost": (calm) => {
			let coins = 0;
			for (const { data } of calm.all(playerData)) coins += data.coins;
			for (const { data } of calm.all(guilds)) coins += data.bank;
			return calm.same("coins", coins, START_COINS * calm.userIds.size());
		},
	},
};
export = chaos;
