import { BatonError } from "../errors";
import { Evidence } from "../handoff/evidence";
import { Knowledge, Obstacle } from "../record/admission";
import { Claim } from "../record/ownership";
import { StoredLock } from "../record/types";
import { Operation } from "../util/operation";
import { Sighting } from "../util/sighting";
import { ResolverContext } from "./context";
import { Decisions } from "./decisions";

/**
 * Why a caller needs a record. This decides what happens to an unfinished trade or transaction on it:
 *
 * - `load` and `sweep` finish a trade, and abort an undecided transaction at once.
 * - `flush` finishes a trade, and gives a transaction its time to end.
 * - `fetch` waits for a transaction too, but only reads a trade's journal. It never writes the record.
 * - `peek` only reads, and treats whatever is undecided as aborted.
 */
export type Purpose = "load" | "sweep" | "flush" | "fetch" | "peek";

/** What successive requests for one key remember, so that a later one need not wait or read a marker again. */
export class KeyMemory {
	/** The decided transactions whose `Pending` may still be on the record. */
	public readonly decisions = new Decisions();
	/** How long this server has seen the same transaction lock, and the same `Pending`. */
	public readonly locks: Sighting;
	public readonly pendings: Sighting;

	public constructor({ store }: Pick<ResolverContext<object>, "store">) {
		this.locks = new Sighting(store.platform);
		this.pendings = new Sighting(store.platform);
	}
}

/** Tells `ResolveRequest.pause` why another try follows. */
export interface NextTry {
	/** What blocked the last try. Undefined if its request failed. */
	readonly obstacle: Obstacle | undefined;
	/** True if the resolver has learned or removed something, so the next try needs no delay. */
	readonly atOnce: boolean;
}

/** One request to read or write a record that may be locked or in a commit. */
export interface ResolveRequest {
	readonly key: string;
	/** The users who own the record, if they are known. */
	readonly userIds?: ReadonlyArray<number>;
	readonly purpose: Purpose;
	readonly memory: KeyMemory;
	/** The token of the lock that the caller wants to take, or an empty string if it takes none. */
	readonly token: string;
	/** The value of the load option `abandonTransaction`. */
	readonly abandons?: string;
	/** Its deadline limits the wait for the log of an expired lock's holder. */
	readonly operation?: Operation;
	/** An earlier limit for that wait, on the platform's clock, or `skip` if there is no time for it. Does not yield. */
	readonly watchDeadline?: (lock: StoredLock) => number | "skip" | undefined;
	/** True if the caller itself asks the holder of a session lock to release it. */
	readonly asksHolder?: boolean;
	/** Returns the caller's current evidence against the lock's holder, if any. Does not yield. */
	readonly evidence?: () => Evidence | undefined;
	/** Called before each retry. Returns an error to give up. May yield, unless `next.atOnce` is set. */
	readonly pause: (why: BatonError, next: NextTry) => BatonError | undefined;
}

/** What follows a blocked try: the request fails, or is tried `again`. That error is returned if the caller gives up. */
export type Step = { readonly failed: BatonError } | { readonly again: BatonError; readonly atOnce: boolean };

/** The input of one try, to be passed to `admissionOf`. */
export type Known = Knowledge & { readonly claim: Claim };

/** The result of one try: it went `through`, met an `obstacle`, or `failed` for good. */
export type Tried<R> = { readonly through: R } | { readonly obstacle: Obstacle } | { readonly failed: BatonError };
