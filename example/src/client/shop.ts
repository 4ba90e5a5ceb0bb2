import { replica } from "@rbxts/baton/client";
import { MarketplaceService, Players } from "@rbxts/services";
import { commandRemote } from "../shared/remotes";
import { COIN_PACK, PACK_COINS, SHOP } from "../shared/settings";
import type { ShownData } from "../shared/types";
import { button, label, redrawable } from "./ui";
import { openWindow, window } from "./windows";

export function showShop(): void {
	const frame = window("Shop");
	openWindow(frame);
	const inventory = label(frame, "Loading your data...");
	button(frame, "Earn a coin", () => commandRemote.FireServer("earn"));
	for (const { kind, price } of SHOP) {
		button(frame, `Buy a ${kind} for ${price} coins`, () => commandRemote.FireServer("shop", kind));
	}
	button(frame, `Buy ${PACK_COINS} coins with Robux`, () =>
		MarketplaceService.PromptProductPurchase(Players.LocalPlayer, COIN_PACK),
	);
	const clearEquipment = redrawable(frame);
	replica<ShownData>("PlayerData").observe(({ coins, items, equipped }) => {
		const names = items.isEmpty() ? "none" : items.map(({ kind }) => kind).join(", ");
		inventory.Text = `Your coins: ${coins}\nYour items: ${names}`;
		const list = clearEquipment();
		for (const { id, kind } of items) {
			if (id === equipped) button(list, `Unequip ${kind}`, () => commandRemote.FireServer("equip"));
			else button(list, `Equip ${kind}`, () => commandRemote.FireServer("equip", id));
		}
	});
}
