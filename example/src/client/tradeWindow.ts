import { replica } from "@rbxts/baton/client";
import { describeOffer } from "../shared/offers";
import { commandRemote, offerRemote } from "../shared/remotes";
import { COUNTDOWN_SECONDS } from "../shared/settings";
import type { Offer, ShownData, TradeView } from "../shared/types";
import { showPlayers } from "./invitations";
import { button, group, label, numberBox, redrawable } from "./ui";
import { openWindow, window } from "./windows";

const own = replica<ShownData>("PlayerData");

function sendOffer(items: Offer["items"], coins: number | undefined): void {
	const ids = items.map(({ id }) => id);
	commandRemote.FireServer("offer", ids, coins);
}

function showOffers(parent: Frame, { version, mine, theirs }: TradeView): void {
	for (const { name, offer, isConfirmed } of [mine, theirs])
		label(parent, `${name} gives ${describeOffer(offer)}${isConfirmed ? " (confirmed)" : ""}`);
	if (!mine.isConfirmed) button(parent, "Confirm", () => commandRemote.FireServer("confirm", version));
	else if (theirs.isConfirmed) task.spawn(countDown, label(parent));
	button(parent, "Cancel", () => commandRemote.FireServer("cancel"));
}

function countDown(line: TextLabel): void {
	for (let left = COUNTDOWN_SECONDS; left > 0; left--) {
		line.Text = `Trading in ${left} s`;
		task.wait(1);
	}
}

function showItems(parent: Frame, { items: offered, coins }: Offer): void {
	const data = own.get();
	for (const item of data?.items ?? []) {
		const rest = offered.filter(({ id }) => id !== item.id);
		if (rest.size() < offered.size()) button(parent, `Remove ${item.kind}`, () => sendOffer(rest, coins));
		else if (item.id !== data?.equipped)
			button(parent, `Add ${item.kind}`, () => sendOffer([...rest, item], coins));
	}
}

export function showTradeWindow(): void {
	const frame = window("Trade");
	const [idle, trading] = [group(frame), group(frame)];
	trading.Visible = false;
	showPlayers(idle, () => openWindow(frame));
	const history = label(idle);

	let view: TradeView | undefined;
	const clearOffers = redrawable(trading);
	// This box is never redrawn, so that the partner's changes do not interrupt typing.
	const coins = numberBox(trading, "Coins to give");
	button(trading, "Set coins", () => view && sendOffer(view.mine.offer.items, coins()));
	const clearItems = redrawable(trading);

	own.observe((data) => {
		history.Text = data.history.map(({ gave, got }) => `You traded ${gave} for ${got}`).join("\n");
		if (view !== undefined) showItems(clearItems(), view.mine.offer);
	});
	offerRemote.OnClientEvent.Connect((latest) => {
		view = latest;
		idle.Visible = view === undefined;
		trading.Visible = view !== undefined;
		if (view === undefined) return;
		showOffers(clearOffers(), view);
		showItems(clearItems(), view.mine.offer);
		openWindow(frame);
	});
}
