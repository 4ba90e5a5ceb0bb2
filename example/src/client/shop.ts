import { replica } from "@rbxts/baton/client";
import { MarketplaceService, Players } from "@rbxts/services";
import { commandRemote } from "../shared/remotes";
import { COIN_PACK, PACK_COINS, SHOP } from "../shared/settings";
import type { Inventory } from "../shared/types";
import { button, label } from "./ui";
import { openWindow, window } from "./windows";

export function showShop(): void {
	const frame = window("Shop");
	openWindow(frame);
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
}
