import { fromStored, replica, replicas } from "@rbxts/baton/client";
import { Players } from "@rbxts/services";
import { commandRemote, offerRemote } from "../shared/remotes";
import type { Inventory, Item, Offer } from "../shared/types";
import { button, group, label, numberBox } from "./ui";
import { openWindow, window } from "./windows";

/** Creates a button that cycles through the player's items, and returns a function that reads the selected one. */
function itemPicker(parent: Instance): () => Item | undefined {
	const inventory = replica<Inventory>("PlayerData");
	let selected: Item | undefined;
	const advance = (steps: number): void => {
		const items = inventory.get()?.items ?? [];
		const index = items.findIndex(({ id }) => id === selected?.id);
		selected = items[index + steps] ?? items[0];
		picker.Text = `Item: ${selected?.kind ?? "none"} (click to change)`;
	};
	const picker = button(parent, "Item: none", () => advance(1));
	inventory.observe(() => advance(0));
	return () => selected;
}

function offerForm(parent: Instance): Frame {
	const form = group(parent);
	const item = itemPicker(form);
	const price = numberBox(form, "Price in coins");
	const alone = label(form, "No other player is on this server.");
	const rows = new Map<Player, Frame>();
	const addPlayer = (other: Player): void => {
		if (other === Players.LocalPlayer) return;
		const row = group(form);
		rows.set(other, row);
		alone.Visible = false;
		const line = label(row);
		replicas<{ held?: Item }>("Held")
			.of(other)
			.observe(({ held }) => {
				line.Text = `${other.Name} holds ${held?.kind ?? "nothing"}`;
				if (held !== undefined) line.TextColor3 = fromStored(held.color);
			});
		button(row, `Offer to ${other.Name}`, () =>
			commandRemote.FireServer("offer", other.UserId, price(), item()?.id),
		);
	};
	Players.PlayerAdded.Connect(addPlayer);
	for (const other of Players.GetPlayers()) addPlayer(other);
	Players.PlayerRemoving.Connect((other) => {
		rows.get(other)?.Destroy();
		rows.delete(other);
		alone.Visible = rows.isEmpty();
	});
	return form;
}

function offerView(parent: Instance, { id, sellerName, buyerName, item, price }: Offer): Frame {
	const view = group(parent);
	label(view, `${sellerName} offers ${buyerName} a ${item.kind} for ${price} coins`);
	if (buyerName === Players.LocalPlayer.Name) button(view, "Accept", () => commandRemote.FireServer("accept", id));
	button(view, "Cancel", () => commandRemote.FireServer("cancel"));
	return view;
}

export function showTradeWindow(): void {
	const frame = window("Trade");
	const form = offerForm(frame);
	let view: Frame | undefined;
	offerRemote.OnClientEvent.Connect((offer) => {
		view?.Destroy();
		view = offer && offerView(frame, offer);
		form.Visible = offer === undefined;
		if (offer !== undefined) openWindow(frame);
	});
}
