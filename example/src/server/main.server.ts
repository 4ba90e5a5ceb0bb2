import { leaderstats, replicate } from "@rbxts/baton";
import { MarketplaceService } from "@rbxts/services";
import { commandRemote } from "../shared/remotes";
import { newItem, playerData } from "./data";
import { runTest, startPanel } from "./panel";
import { processReceipt } from "./purchases";
import { buyFromShop, earn } from "./shop";
import { acceptOffer, cancelOffer, offerItem } from "./trading";

// 1. Observe and attach: profiles load as players join, and are saved and released as they leave.
playerData.observe((player, profile) => {
	const sword = newItem("sword", player);
	profile.edit((data) => {
		if (data.isNew) data.items.push(sword);
		data.isNew = false;
	});
	// The last chance to write, on leave, handoff and shutdown alike.
	return () => profile.active && profile.set("lastPlayed", os.time());
});
leaderstats(playerData, { Coins: (data) => data.coins });
replicate(playerData, ({ coins, items }) => ({ coins, items }));
replicate(playerData, ({ items }) => ({ held: items[0] }), { name: "Held", to: "everybody" });
playerData.attach();
startPanel();

// 2. Purchases.
MarketplaceService.ProcessReceipt = processReceipt;

// 3. Commands. Each validates its own arguments, and returns a message for the player.
const commands: Record<string, (player: Player, first: unknown, second: unknown, third: unknown) => string> = {
	earn,
	shop: buyFromShop,
	offer: offerItem,
	accept: acceptOffer,
	cancel: cancelOffer,
	test: runTest,
};
commandRemote.OnServerEvent.Connect((player, name, first, second, third) => {
	const message = typeIs(name, "string") ? commands[name]?.(player, first, second, third) : undefined;
	// A command can yield, and the player can leave meanwhile.
	if (message !== undefined && player.Parent !== undefined) commandRemote.FireClient(player, message);
});
