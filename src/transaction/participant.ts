import { BatonError } from "../errors";
import { TxOutcome } from "../record/shape";
import { Result } from "../result";
import { Commit, CommitView } from "../session/commits/commit";
import { SessionContext } from "../session/context";
import { Retry } from "../util/threads/retry";
import { Cleanup } from "./cleanup";
import { Reservable } from "./whileReserved";

/** The id and settings of a running transaction. */
export interface Tx {
	/** A GUID, which is also the key of the marker that holds the transaction's outcome. */
	readonly id: string;
	readonly retry: Retry;
	/**
	 * The values of the `id` option to store in the record that is being written, so that a repeated call is
	 * recognized. Only a lockless record that several transactions commit together gets more than one.
	 */
	readonly names?: ReadonlyArray<string>;
	/**
	 * Seconds that other servers wait for the transaction to finish before they abort it, if that differs from the
	 * default.
	 */
	readonly ttlSeconds?: number;
	/** The lifetime in seconds of its locks on lockless keys, if that differs from the default. */
	readonly lockTtlSeconds?: number;
}

/**
 * One session-locked or lockless profile in a transaction. The steps that write yield, and return the error that ends
 * the transaction, or undefined on success.
 */
export interface Participant extends Reservable {
	readonly key: string;
	readonly context: Pick<
		SessionContext<object>,
		"store" | "markers" | "gate" | "jobId" | "retry" | "tails" | "metric"
	>;
	/** The internal object for the record. Two participants with the same one are the same profile. */
	readonly profile: object;
	/** The object that the game holds, and passes to `ctx`. */
	readonly handle: object;
	readonly isLockless: boolean;
	/** Shows the outcome to the game before it is stored. */
	readonly view: CommitView;
	/** Returns the data for the transaction's function. Valid once all locks are taken. */
	data(): object;
	/** Returns the ids of the commits that the record remembers. Valid once all locks are taken. */
	ids(): ReadonlyArray<string>;
	/**
	 * Returns the number of messages that this record's player has sent, and that wait here because the recipients'
	 * records rejected them. Valid once all locks are taken.
	 */
	keptCount(): number;
	/** Validates and freezes data that the transaction's function has set. Errors: `invalid_data`. */
	validate(data: unknown, by?: Callback): Result<object>;
	/** Returns true if the profile has unsaved changes, so that it must be written like a changed one. */
	hasUnsaved(): boolean;
	/** Returns the seconds until the key's write quota has room for `copies` writes of a record with `data`. */
	secondsUntilRoom(copies: number, data?: object): number;
	/** Yields until no write of the profile is in flight. */
	awaitWrites(): void;
	/** Yields until the changes that were made before this commit no longer wait for other commits. */
	awaitTurn(): void;
	/** Phase one: stores `outcome` as the record's `Pending`. */
	prepare(tx: Tx, outcome: object): BatonError | undefined;
	/** Phase one for an unchanged participant: checks that its lock was held until now. */
	confirm(tx: Tx): BatonError | undefined;
	/** Commits in one write, if no other profile changes. After `unknown`, call it again to learn the result. */
	writeAlone(tx: Tx, outcome: object): AloneAnswer;
	/** Releases the participant's transaction lock, when the transaction ends without changing it. */
	giveBack(tx: Tx): void;
	/** Applies the stored decision to the profile in memory. Its next write resolves the record's `Pending`. */
	settle(tx: Tx, result: TxOutcome, outcome: object, cleanup: Cleanup): void;
	/**
	 * Lets the profile save the edits made since `commit` began. Call this once the profile has the outcome, without
	 * waiting for the other participants.
	 */
	finish(commit: Commit): void;
	/** Stops saving the profile's data while the outcome is unknown. */
	suspend(why: BatonError): void;
	/**
	 * Lets the profile be saved again after {@link suspend}, once a repeated {@link writeAlone} has shown the outcome.
	 */
	resume(): void;
	/** Returns true once the profile is closed, and so no longer waits for the outcome. */
	hasEnded(): boolean;
}

/** The result of {@link Participant.writeAlone}. */
export type AloneAnswer =
	| { readonly kind: "committed" }
	/** The write was not applied, and never will be. */
	| { readonly kind: "refused"; readonly problem: BatonError }
	| { readonly kind: "unknown"; readonly problem: BatonError };
