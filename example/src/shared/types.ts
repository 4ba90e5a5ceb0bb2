import type { Stored } from "@rbxts/baton/client";

export interface Item {
	/** Unique in the game. Two items with the same ID are a dupe. */
	readonly id: string;
	readonly kind: string;
	readonly color: Stored<Color3>;
}

/** The part of a player's data that is replicated to that player. */
export interface Inventory {
	readonly coins: number;
	readonly items: ReadonlyArray<Item>;
}

export interface Offer {
	readonly id: number;
	readonly sellerName: string;
	readonly buyerName: string;
	readonly item: Item;
	readonly price: number;
}
