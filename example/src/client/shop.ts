import { replica } from "@rbxts/baton/client";
import { MarketplaceService, Players } from "@rbxts/services";
import { commandRemote } from "../shared/remotes";
import { COIN_PACK, GUILD, PACK_COINS, SHOP } from "../shared/settings";
import type { Inventory } from "../shared/types";
import { button, label, numberBox, window } from "./ui";

export function showShop(): void {
	const frame = window("Shop", 0);
	const inventory = label(frame, "Loading your data...");
	replica<Inventory>("PlayerData").observe(({ coins, items }) => {
		const names = items.isEmpty() ? "none" : items.map(({ kind }) => kind).join(", ");
		inventory.Text = `Your coins: ${coins}\nYour items: ${names}`;
	});
	button(frame, "Earn a coin", () => commandRemote.FireServer("earn"));
	for (const { kind, price } of SHOP) {
		button(frame, `Buy a ${kind} for ${price} coins`, () => commandRemote.FireServer("shop", kind));
	}
	button(frame, `Buy ${PACK_COINS} coins with Robux`, () =>
		MarketplaceService.PromptProductPurchase(Players.LocalPlayer, COIN_PACK),
	);

	label(frame, "Across servers");
	button(frame, "Give 10 coins to the guild", () => commandRemote.FireServer("donate", GUILD, 10));
	button(frame, "List my first item for 10 coins", () => commandRemote.FireServer("sell", 10));
	const userId = numberBox(frame, "User ID");
	button(frame, "Buy that user's item for 10 coins", () => commandRemote.FireServer("buy", userId(), 10));
	button(frame, "Give that user my first item", () => commandRemote.FireServer("give", userId()));
}
