/** The address of the records in a run with `httpBackend`. The emulated web serves it. */
export const RECORDS_URL = "https://records.example.com/v1";

/** How the servers of a run use Baton. */
export interface Setup {
	readonly api: "driver" | "ProfileStore" | "ProfileService";
	readonly option?: "logStore" | "shareWith" | "httpBackend";
}

/** A player's data. Its size is bounded, so that any growth is Baton's. */
export interface Purse {
	/** Only ever rises, so a load shows whether a crashed server's changes were recovered. */
	earned: number;
	coins: number;
	pets: Record<string, number>;
	purchases: Array<string>;
}

export function newPurse(): Purse {
	return { earned: 0, coins: 100, pets: { cat: 1, dog: 1 }, purchases: [] };
}

/** What an errand works with. */
export interface Turn<P> {
	readonly player: Player;
	readonly profile: P;
	/** A user who may be on this server, on another one, or offline. */
	readonly friend: number;
	/** No other turn of the run has this number. */
	readonly serial: number;
}

/** One use of a feature. May yield. Returns true if it has succeeded. */
export type Errand<P> = (turn: Turn<P>) => boolean;

/** The game on one server, whose profiles have the type `P`. Call its functions on that server. */
export interface Game<P extends object = object> {
	readonly profileOf: (player: Player) => P | undefined;
	/** Every profile that this server has loaded, unless it was collected. */
	readonly loaded: WeakSet<P>;
	readonly isActive: (profile: P) => boolean;
	readonly earnedBy: (profile: P) => number;
	readonly earn: (profile: P) => void;
	/** Trades with a function that captures both profiles. Yields. Returns true if the trade was committed. */
	readonly trade: (seller: P, buyer: P) => boolean;
	readonly buy: Errand<P>;
	readonly errands: Readonly<Record<string, Errand<P>>>;
}

export function earn(data: Purse): void {
	data.earned += 10;
	data.coins += 10;
}

export function sellPet(seller: Purse, buyer: Purse): void {
	seller.pets.cat -= 1;
	buyer.pets.cat += 1;
	seller.coins += 3;
	buyer.coins -= 3;
}
