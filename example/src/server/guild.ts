import { escrow } from "@rbxts/baton";
import { GUILD } from "../shared/settings";
import { isPrice } from "./checks";
import { guilds, NOT_LOADED, playerData } from "./data";

// Defined as this module loads, before any player does: one may come with a payment that a crash has left open.
const donation = escrow(playerData, guilds, "donation", {
	take: (data, coins: number) => {
		if (data.coins < coins) return undefined;
		data.coins -= coins;
		return coins;
	},
	decide: (guild, coins) => (guild.bank += coins),
	refund: (data, coins) => (data.coins += coins),
});

/** Moves coins from the player to a guild's bank, which players of other servers fill at the same time. */
export function donate(player: Player, guildName: unknown, coins: unknown): string {
	if (guildName !== GUILD) return "There is no such guild";
	if (!isPrice(coins) || coins === 0) return "Enter a valid amount";
	const mine = playerData.profileOf(player);
	if (mine === undefined) return NOT_LOADED;
	const result = donation.run(mine, `Guild_${guildName}`, coins);
	// After `undecided`, the bank gets the coins or the player gets them back, without any code here.
	if (!result.success) return result.error.message;
	return result.value.status === "committed" ? `You gave ${coins} coins to ${guildName}` : "You cannot pay that";
}
