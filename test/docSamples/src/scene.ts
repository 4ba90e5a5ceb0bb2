import type { DataDriver, LocklessProfile, Message, Profile } from "@rbxts/baton";
import type { Client, GameServer } from "@rbxts/baton-kit";

export type Library = typeof import("./library");

/** The fields of all examples. */
export interface Data {
	readonly coins: number;
	readonly items: ReadonlyArray<string | { readonly id: string; readonly kind: string }>;
	readonly pets: ReadonlyArray<string | { readonly id: string }>;
	readonly crown?: number;
}

export interface Listing {
	readonly seller: number;
	readonly price: number;
	readonly item?: string;
}

/** The names that a block of the documentation uses without making them, at the server's start. */
export interface ServerNames {
	readonly Baton: Library;
	readonly playerData: DataDriver<Data>;
	readonly payment: Message<number>;
}

/** The same at a click. Ann is `player`, `profile`, `owner` and `buyer`; Bob is `friend` and `seller`. */
export interface ClickNames {
	readonly player: Player;
	readonly userId: number;
	readonly friend: Player;
	readonly profile: Profile<Data>;
	readonly owner: Profile<{ coins: number; pets: Array<{ id: string }> }>;
	readonly buyer: Profile<Data>;
	readonly seller: Profile<Data>;
	readonly guild: LocklessProfile<{ readonly bank: number }>;
	readonly listing: LocklessProfile<Listing>;
}

/** An example that runs on a server. */
export interface Started {
	readonly playerData: DataDriver<Data>;
	readonly click?: (names: ClickNames) => void;
}

/** One round on that server, with players of its own. Ann is the impatient one. */
export interface Round {
	readonly server: GameServer;
	readonly playerData: DataDriver<Data>;
	readonly ann: Client;
	readonly bob: Client;
	readonly names: ClickNames;
	/** Replaces the data of a listing. */
	readonly listItem: Message<Listing>;
}

/** What is stored after a round. */
export interface Found {
	readonly ann: Data;
	readonly bob: Data;
	readonly clicks: number;
	/** How often `onReady` has fired for Ann since the first click. */
	readonly joins: number;
	/** What the banks of all guilds have gained. */
	readonly banked: number;
	/** How many more items than before are on stalls and listings. */
	readonly listed: number;
}

/** How an example is played and judged. */
export interface Scene {
	/** What they have, once the commit that Ann clicks into has paid her. Default: nothing. */
	readonly ann?: Partial<Data>;
	readonly bob?: Partial<Data>;
	/** Runs before the round, and before its stalls and banks are counted. */
	readonly prepare?: (round: Round) => void;
	/** In place of the example's own click. Must not yield. */
	readonly click?: (round: Round) => void;
	/** The example may answer `busy` at first, so nothing need happen if somebody leaves. */
	readonly mayWait?: true;
	/** The figures that matter. */
	readonly look: (found: Found) => ReadonlyArray<number>;
	/** What they must be. */
	readonly wanted: ReadonlyArray<number>;
}
