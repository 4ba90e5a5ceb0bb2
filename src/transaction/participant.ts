import { BatonError } from "../errors";
import { Outcome } from "../record/shape";
import { Result } from "../result";
import { Commit, CommitView } from "../session/commit";
import { SessionContext } from "../session/context";
import { Retry } from "../util/retry";
import { Cleanup } from "./cleanup";
import { Reservable } from "./whileReserved";

/** One transaction while it runs. */
export interface Tx {
	/** A GUID: the marker's key. */
	readonly id: string;
	readonly retry: Retry;
	/** The game's ids that the record at hand is to remember. Only a lockless one gets more than one. */
	readonly names?: ReadonlyArray<string>;
	/** Seconds that others give its `Pending`, where it is not the usual time. */
	readonly ttlSeconds?: number;
	/** Seconds that its lock on a lockless key lasts, where it is not the usual time. */
	readonly lockTtlSeconds?: number;
}

/**
 * One side of a transaction, locked or lockless: what the transaction does to its record. Everything that yields gives
 * the problem that ends the transaction, or undefined where it went as asked.
 */
export interface Participant extends Reservable {
	readonly key: string;
	readonly context: Pick<
		SessionContext<object>,
		"store" | "markers" | "gate" | "jobId" | "retry" | "tails" | "metric"
	>;
	/** The open profile: one for each record. */
	readonly profile: object;
	/** What the game has of it, by which the callback names it. */
	readonly handle: object;
	readonly isLockless: boolean;
	/** Where the game sees the outcome before it is stored. */
	readonly view: CommitView;
	/** What the callback sees, once everything is locked. */
	data(): object;
	/** Ids of the trades and transactions that its record has seen committed, once everything is locked. */
	ids(): ReadonlyArray<string>;
	/** How many messages its record keeps for others, once everything is locked. */
	keptCount(): number;
	/** Checks and freezes what the callback sets. Errors: `invalid_data`. */
	admit(data: unknown, by?: Callback): Result<object>;
	/** Whether its data are not known to be stored, so that it counts as changed. */
	hasUnsaved(): boolean;
	/** Seconds until its key's write quota has room for so many copies of a record with these data. */
	secondsUntilRoom(copies: number, data?: object): number;
	/** Yields until no write of it is at the store. */
	awaitWrites(): void;
	/** Yields until the commit may write it. */
	awaitTurn(): void;
	/** Phase one: its outcome beside its data. */
	prepare(tx: Tx, outcome: object): BatonError | undefined;
	/** Phase one of one that was not changed: its lock was ours until now. */
	confirm(tx: Tx): BatonError | undefined;
	/** The whole transaction, if no other profile is changed. `unknown`: its last try was not answered; ask again. */
	writeAlone(tx: Tx, outcome: object): AloneAnswer;
	/** Gives back what it holds for a transaction that is over without a change of it. */
	giveBack(tx: Tx): void;
	/** The outcome is durable: the profile gets it, and its next writes clear the record. */
	settle(tx: Tx, result: Outcome, outcome: object, cleanup: Cleanup): void;
	/** `commit` is over for it, though others may still be settling. */
	finish(commit: Commit): void;
	/** The outcome is not known: nothing of the data is written until it is. */
	suspend(why: BatonError): void;
	/** {@link writeAlone} was asked again and is answered: the profile goes on. */
	resume(): void;
	/** Whether the profile is closed, so that nothing waits for the outcome any more. */
	hasEnded(): boolean;
}

/** How a transaction of one changed profile ended. */
export type AloneAnswer =
	| { readonly kind: "committed" }
	/** It has not landed and cannot any more. */
	| { readonly kind: "refused"; readonly problem: BatonError }
	| { readonly kind: "unknown"; readonly problem: BatonError };
