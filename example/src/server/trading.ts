import { Players } from "@rbxts/services";
import { commandRemote, offerRemote } from "../shared/remotes";
import type { Offer } from "../shared/types";
import { isPrice, isUserId } from "./checks";
import { playerData } from "./data";
import { exchange } from "./exchange";
import { explain } from "./failures";

interface OpenOffer extends Offer {
	readonly seller: Player;
	readonly buyer: Player;
}

/** Each open offer, under both its seller and its buyer. A player is in at most one. */
const offers = new Map<Player, OpenOffer>();
let lastOfferId = 0;

function closeOffer({ seller, buyer }: OpenOffer): void {
	for (const player of [seller, buyer]) {
		offers.delete(player);
		offerRemote.FireClient(player);
	}
}

/** Offers an item to another player on this server. */
export function offerItem(seller: Player, buyerId: unknown, price: unknown, itemId: unknown): string {
	if (!isPrice(price)) return "Enter a valid price";
	const buyer = isUserId(buyerId) ? Players.GetPlayerByUserId(buyerId) : undefined;
	if (buyer === undefined || buyer === seller) return "There is no such player";
	const item = playerData.profileOf(seller)?.data.items.find(({ id }) => id === itemId);
	if (item === undefined) return "You do not have that item";
	if (offers.has(seller) || offers.has(buyer)) return "One of you already has an open offer";
	const offer: Offer = { id: ++lastOfferId, sellerName: seller.Name, buyerName: buyer.Name, item, price };
	for (const player of [seller, buyer]) {
		offers.set(player, { ...offer, seller, buyer });
		offerRemote.FireClient(player, offer);
	}
	return `Offered your ${item.kind} to ${buyer.Name} for ${price} coins`;
}

/** Either player can cancel until the buyer accepts. */
export function cancelOffer(player: Player): string {
	const offer = offers.get(player);
	if (offer === undefined) return "That offer is closed";
	closeOffer(offer);
	commandRemote.FireClient(
		player === offer.seller ? offer.buyer : offer.seller,
		`${player.Name} cancelled the offer`,
	);
	return "You cancelled the offer";
}
Players.PlayerRemoving.Connect(cancelOffer);

/** Takes the ID of the offer that the buyer saw, so that a seller cannot replace it while the click is in transit. */
export function acceptOffer(buyer: Player, offerId: unknown): string {
	const offer = offers.get(buyer);
	if (offer === undefined || offer.id !== offerId || offer.buyer !== buyer) return "That offer is closed";
	// The trade yields, so the offer closes first. A second click then finds nothing to accept.
	closeOffer(offer);
	const message = completeOffer(offer);
	if (offer.seller.Parent !== undefined) commandRemote.FireClient(offer.seller, message);
	return message;
}

function completeOffer({ seller, buyer, item, price }: OpenOffer): string {
	const [from, to] = [playerData.profileOf(seller), playerData.profileOf(buyer)];
	if (from === undefined || to === undefined) return "No trade: a player's data is not loaded";
	const result = exchange(from, to, item.id, price);
	if (!result.success) return explain(result.error);
	if (result.value === "cancelled") return "No trade: the buyer cannot pay, or the item is gone";
	return `${buyer.Name} bought the ${item.kind} for ${price} coins`;
}
