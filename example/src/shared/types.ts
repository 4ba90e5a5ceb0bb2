import type { Stored } from "@rbxts/baton/client";

export interface Item {
	/** Unique in the game. Two items with the same ID are a dupe. */
	readonly id: string;
	readonly kind: string;
	readonly color: Stored<Color3>;
}

export interface Inventory {
	readonly coins: number;
	readonly items: ReadonlyArray<Item>;
}

export interface PastTrade {
	/** Unix seconds. */
	readonly at: number;
	/** The other player's user ID, for support. Entries from before this field lack it. */
	readonly partner?: number;
	readonly gave: string;
	readonly got: string;
}

/** The part of a player's data that is replicated to that player. */
export interface ShownData extends Inventory {
	/** The ID of the equipped item. */
	readonly equipped: string | false;
	/** The latest trades, oldest first. */
	readonly history: ReadonlyArray<PastTrade>;
}

/** What one player gives in a trade. */
export type Offer = Inventory;

export interface SideView {
	readonly name: string;
	readonly offer: Offer;
	readonly isConfirmed: boolean;
}

/** An open trade, as one of its players sees it. */
export interface TradeView {
	/** Changes whenever an offer does. */
	readonly version: number;
	readonly mine: SideView;
	readonly theirs: SideView;
}
