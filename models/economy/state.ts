import type { State, Switches } from "../engine/model.ts";
import type { Switch } from "./switches.ts";

export type On = Switches<Switch>;

/** The session that takes every payment. The later ones are successors. */
export const ORIGIN = 0;

/** The size of a case, and how often each kind of thing may still happen. */
export interface Budget {
	readonly requests: number;
	readonly shards: number;
	/** Another server loads the player. */
	readonly successors: number;
	/** A call of a key answers with an error, and may land at any later time. */
	errors: number;
	/** A transform first runs on the key's previous value. */
	stale?: number;
	readonly tails?: true;
}

/** What the player's data say of one request. Lists of these go by the request's id, which is also its time. */
export interface Account {
	isPaid: boolean;
	isOpen: boolean;
	given: number;
	refunded: number;
}

/** What a key or the archive has told of a request. `look`: the archive has to tell. */
export type Reply = "give" | "no" | "look";

/** What a session is doing about one request. */
export interface Errand {
	/** `taken` and `settled` wait for a save; `ask` and `forget` for a call of the key. */
	step: "none" | "taken" | "ask" | "look" | "give" | "refund" | "settled" | "forget";
	shard: number;
	/** The highest `Seq` on which a run has granted it on that shard, or -1. */
	grantedOn: number;
	/** Only without `order`: what the archive had at the load. */
	wasArchived?: boolean;
}

/** A shared key, or a shard of a stock. */
export interface Key {
	seq: number;
	/** No id up to this one is decided. */
	floor: number;
	isSoldOut: boolean;
	readonly answers: Array<"grant" | "fence" | undefined>;
}

/** What one run of a transform has returned. */
export interface Run {
	/** With the `seq` that it has read. */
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
	/** Its last run, while that waits to land. */
	run?: Run;
	/** Set once the store is done with it. */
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
	/** The last one holds the player. The others run on without knowing it. */
	readonly sessions: Array<Session>;
	readonly keys: Array<Key>;
	/** Each key's previous value, while a stale read may happen. */
	previous: Array<Key | undefined>;
	readonly archive: Array<boolean>;
	/** Calls that have answered with an error, and that the store still works on. */
	late: Array<Call>;
	readonly budget: Budget;
	/** For the judge: how often a grant has landed, and what `run` has told the game. */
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
