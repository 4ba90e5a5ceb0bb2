import { BatonError } from "../errors";
import { Evidence } from "../handoff/evidence";
import { AdmissionFacts, Obstacle } from "../record/admission";
import { Claim } from "../record/ownership";
import { StoredLock } from "../record/types";
import { Operation } from "../util/threads/operation";
import { UnchangedTimer } from "../util/unchangedTimer";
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

/**
 * What successive requests for one key remember, so that a later one need not repeat a wait or reread a transaction's
 * outcome.
 */
export class KeyMemory {
	/** The known outcomes of transactions whose prepared data may still be in the record. */
	public readonly decisions = new Decisions();
	/** How long this server has been seeing the same transaction lock on the key. */
	public readonly locks: UnchangedTimer;
	/** How long this server has been seeing the same prepared transaction (`Pending`) on the key. */
	public readonly pendings: UnchangedTimer;

	public constructor({ store }: Pick<ResolverContext<object>, "store">) {
		this.locks = new UnchangedTimer(store.platform);
		this.pendings = new UnchangedTimer(store.platform);
	}
}

/** Tells `ResolveRequest.pause` why another try follows. */
export interface NextTry {
	/** What blocked the last try. Undefined if its request failed. */
	readonly obstacle: Obstacle | undefined;
	/** True if the next try needs no delay, for example because the blocking transaction's outcome is now known. */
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
	/** The calling operation. Its deadline limits how long to wait for the log of a server whose lock has expired. */
	readonly operation?: Operation;
	/**
	 * Limits how long to check the heartbeat of an expired `lock`'s holder. Returns a deadline on the platform's clock,
	 * `skip` to omit the check, or undefined to use the operation's deadline. Does not yield.
	 */
	readonly watchDeadline?: (lock: StoredLock) => number | "skip" | undefined;
	/** True if the caller itself asks the holder of a session lock to release it. */
	readonly asksHolder?: boolean;
	/** True for a load that waits for a session lock, whose error must not suggest that. */
	readonly waitsForLock?: boolean;
	/** Returns the caller's evidence that the lock's holder has stopped or released it, if any. Does not yield. */
	readonly evidence?: () => Evidence | undefined;
	/** Called before each retry. Returns an error to give up. May yield, unless `next.atOnce` is set. */
	readonly pause: (why: BatonError, next: NextTry) => BatonError | undefined;
}

/**
 * What to do after a blocked attempt: return the error `failed`, or retry, with no delay if `atOnce`. `again` is the
 * error to return if there is no further attempt.
 */
export type NextAction = { readonly failed: BatonError } | { readonly again: BatonError; readonly atOnce: boolean };

/** What one attempt knows about the record's lock and unfinished commits. Pass it to `admissionOf`. */
export type AttemptFacts = AdmissionFacts & { readonly claim: Claim };

/** The result of one try: it went `through`, met an `obstacle`, or `failed` for good. */
export type AttemptResult<R> =
	{ readonly through: R } | { readonly obstacle: Obstacle } | { readonly failed: BatonError };
