import { leaderstats, replicate } from "@rbxts/baton";
import { MarketplaceService } from "@rbxts/services";
import { commandRemote } from "../shared/remotes";
import { newItem, playerData } from "./data";
import { equip } from "./equipment";
import { acceptInvitation, invite } from "./invitations";
import { runTest, startPanel } from "./panel";
import { processReceipt } from "./purchases";
import { buyFromShop, earn } from "./shop";
import { cancelTrade, confirmTrade, setOffer } from "./trading";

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
replicate(playerData, ({ coins, items, equipped, history }) => ({ coins, items, equipped, history }));
replicate(playerData, ({ items, equipped }) => ({ held: items.find(({ id }) => id === equipped) ?? items[0] }), {
	name: "Held",
	to: "everybody",
});
playerData.attach();
startPanel();

// 2. Purchases.
MarketplaceService.ProcessReceipt = processReceipt;

// 3. Commands. Each validates its own arguments, and returns a message for the player.
const commands: Record<string, (player: Player, first: unknown, second: unknown) => string> = {
	earn,
	shop: buyFromShop,
	equip,
	invite,
	accept: acceptInvitation,
	offer: setOffer,
	confirm: confirmTrade,
	cancel: cancelTrade,
	test: runTest,
};
commandRemote.OnServerEvent.Connect((player, name, first, second) => {
	const message = typeIs(name, "string") ? commands[name]?.(player, first, second) : undefined;
	// A command can yield, and the player can leave meanwhile.
	if (message !== undefined && player.Parent !== undefined) commandRemote.FireClient(player, message);
});
