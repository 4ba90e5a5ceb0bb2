import { DataDriver, editing, Stored, toStored } from "@rbxts/baton";
import { platform } from "./faults";

/** An item is one thing in the world: its id is in one player's data, and nowhere else. */
export interface Item {
	readonly id: string;
	readonly kind: string;
	readonly color: Stored<Color3>;
}

export interface PlayerData {
	readonly coins: number;
	readonly items: ReadonlyArray<Item>;
	readonly isNew: boolean;
	/** Unix seconds. */
	readonly lastPlayed: number;
}

/** Under a session lock: each player's data are on one server at a time. */
export const playerData = new DataDriver<PlayerData>({
	name: "PlayerData",
	defaults: { coins: 100, items: [], isNew: true, lastPlayed: 0 },
	// The first version's items had no color. Unlike a migration, this lets that version load them again.
	fill: (data) => {
		for (const item of data.items) item.color ??= toStored(new Color3(1, 1, 1));
	},
	// A game leaves this out. Here it is what lets the panel break things.
	platform,
});

/** Messages reach any player: on this server, on another one, or offline. */
export const gift = playerData.message(
	"gift",
	editing((data, item: Item) => data.items.push(item)),
);
export const payment = playerData.message(
	"payment",
	editing((data, coins: number) => (data.coins += coins)),
);

/** What a player sells, also while the player is offline. */
export interface Stall {
	readonly price: number;
	readonly item?: Item;
}

/** Without session locks: every server may change a guild or a stall. */
export const guilds = new DataDriver({ name: "Guilds", defaults: { bank: 0 }, platform });
export const stalls = new DataDriver<Stall>({ name: "Stalls", defaults: { price: 0 }, platform });
