import { Players } from "@rbxts/services";
import { commandRemote, offerRemote } from "../shared/remotes";
import { COUNTDOWN_SECONDS } from "../shared/settings";
import type { Offer } from "../shared/types";
import { isIdList, isPrice } from "./checks";
import { playerData } from "./data";
import { exchange } from "./exchange";
import { explain, NOT_LOADED } from "./failures";

interface Side {
	readonly player: Player;
	offer: Offer;
	isConfirmed: boolean;
}

interface OpenTrade {
	readonly sides: readonly [Side, Side];
	version: number;
}

const CLOSED = "That trade is closed";

/** Each open trade, under both of its players. A player is in at most one. */
const trades = new Map<Player, OpenTrade>();
/** Shared by all trades, so that a late confirmation cannot match a player's next trade. */
let lastVersion = 0;

/** Returns the player's side, and then the partner's. */
function sidesOf({ sides: [a, b] }: OpenTrade, player: Player): [Side, Side] {
	return a.player === player ? [a, b] : [b, a];
}

function show(open: OpenTrade): void {
	for (const { player } of open.sides) {
		const [mine, theirs] = sidesOf(open, player).map(({ player: { Name }, offer, isConfirmed }) => ({
			name: Name,
			offer,
			isConfirmed,
		}));
		offerRemote.FireClient(player, { version: open.version, mine, theirs });
	}
}

/** Withdraws both confirmations, which also stops a countdown. */
function reset(open: OpenTrade): void {
	open.version = ++lastVersion;
	for (const side of open.sides) side.isConfirmed = false;
}

function close(open: OpenTrade): void {
	reset(open);
	for (const { player } of open.sides) {
		trades.delete(player);
		offerRemote.FireClient(player);
	}
}

/** Opens a window with two empty offers. Returns false if either player is already trading. */
export function openTrade(host: Player, guest: Player): boolean {
	if (trades.has(host) || trades.has(guest)) return false;
	const sideOf = (player: Player): Side => ({ player, offer: { items: [], coins: 0 }, isConfirmed: false });
	const open: OpenTrade = { sides: [sideOf(host), sideOf(guest)], version: ++lastVersion };
	trades.set(host, open).set(guest, open);
	show(open);
	return true;
}

/** Replaces the player's offer. The items and coins stay in the player's data until the trade. */
export function setOffer(player: Player, itemIds: unknown, coins: unknown): string {
	const [open, data] = [trades.get(player), playerData.profileOf(player)?.data];
	if (open === undefined) return CLOSED;
	if (data === undefined) return NOT_LOADED;
	if (!isPrice(coins) || coins > data.coins) return "Enter a number of coins that you have";
	if (!isIdList(itemIds)) return "You cannot offer those items";
	// Filtering the inventory finds each item once, so a repeated ID fails the comparison below.
	const items = data.items.filter(({ id }) => id !== data.equipped && itemIds.includes(id));
	if (items.size() !== itemIds.size()) return "You can offer only your own, unequipped items";
	sidesOf(open, player)[0].offer = { items, coins };
	reset(open);
	show(open);
	return "You changed your offer";
}

/** Takes the version that the player saw, so that the partner cannot change an offer while the click is in transit. */
export function confirmTrade(player: Player, version: unknown): string {
	const open = trades.get(player);
	if (open === undefined) return CLOSED;
	if (open.version !== version) return "The trade has changed. Check it again.";
	const [mine, theirs] = sidesOf(open, player);
	if (mine.isConfirmed) return "You have already confirmed";
	mine.isConfirmed = true;
	show(open);
	if (theirs.isConfirmed) task.delay(COUNTDOWN_SECONDS, () => open.version === version && finish(open));
	return "You confirmed";
}

/** Either player can cancel until the countdown ends. */
export function cancelTrade(player: Player): string {
	const open = trades.get(player);
	if (open === undefined) return CLOSED;
	close(open);
	commandRemote.FireClient(sidesOf(open, player)[1].player, `${player.Name} cancelled the trade`);
	return "You cancelled the trade";
}
Players.PlayerRemoving.Connect(cancelTrade);

function finish(open: OpenTrade): void {
	// The exchange yields, so the window closes first. A later change, cancel or click then finds no trade.
	close(open);
	const message = commit(open);
	for (const { player } of open.sides) if (player.Parent !== undefined) commandRemote.FireClient(player, message);
}

function commit({ sides: [a, b] }: OpenTrade): string {
	const [first, second] = [playerData.profileOf(a.player), playerData.profileOf(b.player)];
	if (first === undefined || second === undefined) return "No trade: a player's data is not loaded";
	const result = exchange({ profile: first, offer: a.offer }, { profile: second, offer: b.offer });
	if (!result.success) return explain(result.error);
	if (result.value === false) return "No trade: an inventory is full, or part of an offer is gone or equipped";
	return "The trade is complete";
}
