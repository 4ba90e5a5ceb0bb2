import { leaderstats, replicate, toStored } from "@rbxts/baton";
import { HttpService, MarketplaceService, ReplicatedStorage } from "@rbxts/services";
import { playerData } from "./data";
import { give } from "./gifts";
import { donate } from "./guild";
import { hop } from "./hop";
import { buy, sell } from "./market";
import { pay, press, startPanel } from "./panel";
import { processReceipt } from "./purchases";
import { acceptOffer, offerItem } from "./trading";

// 1. Observe and attach: profiles load as players join, and are saved and released as they leave.
playerData.observe((player, profile) => {
	const color = toStored(Color3.fromHSV((player.UserId % 12) / 12, 1, 1));
	const id = HttpService.GenerateGUID(false);
	profile.edit((data) => {
		// Added to the list: somebody may have sent a gift before the player was ever here.
		if (data.isNew) data.items.push({ id, kind: "sword", color });
		data.isNew = false;
	});
	// The last chance to write, on leave, handoff and shutdown alike.
	return () => profile.active && profile.set("lastPlayed", os.time());
});
leaderstats(playerData, { Coins: (data) => data.coins });
replicate(playerData, ({ items }) => ({ items }));
replicate(playerData, ({ items }) => ({ held: items[0] }), { name: "Held", to: "everybody" });
startPanel();
playerData.attach();

// 2. Purchases.
MarketplaceService.ProcessReceipt = processReceipt;

// 3. What players can do. Each answers with a line that the player sees.
const commands: Record<string, (player: Player, ...args: Array<unknown>) => string> = {
	offer: offerItem,
	accept: acceptOffer,
	donate,
	give,
	sell,
	buy,
	hop,
	press,
	pay,
};
const command = ReplicatedStorage.WaitForChild("Command") as RemoteEvent;
command.OnServerEvent.Connect((player, name, ...args) => {
	const run = typeIs(name, "string") ? commands[name] : undefined;
	if (run !== undefined) command.FireClient(player, run(player, ...(args as Array<unknown>)));
});
