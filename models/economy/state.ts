import type { State, Switches } from "../engine/model.ts";
import type { Switch } from "./switches.ts";

export type On = Switches<Switch>;

/** The session that takes every payment. The later ones are successors. */
export const ORIGIN = 0;

/** The size of a case, and how many more times each event may happen. */
export interface Budget {
	readonly requests: number;
	readonly shards: number;
	/** Another server loads the player. */
	readonly successors: number;
	/** A call returns an error, but its write may be applied at any later time. */
	errors: number;
	/** A transform first runs on the key's previous value. */
	stale?: number;
	readonly tails?: true;
}

/** One request's state in the player's data. Lists are indexed by request id, which also serves as its timestamp. */
export interface Account {
	isPaid: boolean;
	isOpen: boolean;
	given: number;
	refunded: number;
}

/** The reply to a request, from a key or the archive. `look` means that the session must read the archive. */
export type Reply = "give" | "no" | "look";

/** A session's progress with one request. */
export interface Errand {
	/** `taken` and `settled` wait for a save; `ask` and `forget` for a call of the key. */
	step: "none" | "taken" | "ask" | "look" | "give" | "refund" | "settled" | "forget";
	shard: number;
	/** The highest `Seq` of that shard at which a transform has granted the request, or -1. */
	grantedOn: number;
	/** Only with the switch `order` off: whether the archive had the grant when the session loaded. */
	wasArchived?: boolean;
}

/** A shared key, or a shard of a stock. */
export interface Key {
	seq: number;
	/** The key no longer decides requests with ids up to this one. */
	floor: number;
	isSoldOut: boolean;
	readonly answers: Array<"grant" | "fence" | undefined>;
}

/** What one run of a transform has returned. */
export interface Run {
	/** The key's new value, still with the `seq` that the transform read. */
	readonly key: Key;
	readonly replies: Array<Reply | undefined>;
	readonly grants: Array<number>;
	writes: boolean;
}

/** One `UpdateAsync` of a key. */
export interface Call {
	readonly session: number;
	readonly shard: number;
	readonly asked: ReadonlyArray<number>;
	readonly forgotten: ReadonlyArray<number>;
	/** The result of its last transform, until that is stored. */
	run?: Run;
	/** Set once the store has finished the call. */
	replies?: Run["replies"];
}

export interface Session {
	readonly data: Array<Account>;
	readonly errands: Array<Errand>;
	call?: Call;
}

export interface World extends State {
	record: Array<Account>;
	tail?: Array<Account>;
	/** The last session holds the lock. Earlier ones keep running, unaware that they have lost it. */
	readonly sessions: Array<Session>;
	readonly keys: Array<Key>;
	/** Each key's previous value, while a stale read may happen. */
	previous: Array<Key | undefined>;
	readonly archive: Array<boolean>;
	/** Calls that returned an error, but that the store may still apply. */
	late: Array<Call>;
	readonly budget: Budget;
	/** Only for checking invariants: how many grants were stored, and what `run` returned to the game. */
	readonly granted: Array<number>;
	readonly told: Array<"give" | "refund" | undefined>;
}

export function sessionOf(data: Array<Account>): Session {
	return { data, errands: data.map(() => ({ step: "none", shard: 0, grantedOn: -1 })) };
}

export function initialOf(budget: Budget): World {
	const byRequest = <T>(make: () => T): Array<T> => Array.from({ length: budget.requests }, make);
	const blank = (): Array<Account> => byRequest(() => ({ isPaid: false, isOpen: false, given: 0, refunded: 0 }));
	const key = (): Key => ({ seq: 0, floor: -1, isSoldOut: false, answers: byRequest(() => undefined) });
	return {
		record: blank(),
		sessions: [sessionOf(blank())],
		keys: Array.from({ length: budget.shards }, key),
		previous: [],
		archive: byRequest(() => false),
		late: [],
		budget,
		granted: byRequest(() => 0),
		told: byRequest(() => undefined),
	};
}
