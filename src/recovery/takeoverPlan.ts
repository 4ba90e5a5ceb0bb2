import { Evidence } from "../handoff/evidence";
import { proofOf, StoppedProof } from "../record/ownership";
import { Outcome } from "../record/shape";
import { leftFor, Leftovers, tailIn, TailKey } from "../tails/generation";
import { invariant } from "../util/invariant";

/** Which lock a write may take and why, together with the holder's logged changes for that record. */
export interface Takeover extends Leftovers {
	/** Allows taking this exact lock, whatever its age. */
	readonly proof?: StoppedProof;
	/** Allows taking the lock with this token if it has expired. */
	readonly silentToken?: string;
	/** Returns false once the holder may be alive, after which the lock must not be taken. */
	readonly holds: () => boolean;
}

/**
 * Returns what a write needs to take one profile's lock: the permission that `Evidence` gives, and the holder's logged
 * changes. Pure.
 */
export function takeoverOf({ kind, isSilentToo, lock, tails, holds }: Evidence, profile: TailKey): Takeover {
	const proof = proofOf(lock);
	if (kind === "released") return { tail: tailIn(tails.entry, profile), proof: { ...proof, isGivenUp: true }, holds };
	const left = { ...leftFor(lock.JobId, tails, profile, lock.Token), holds };
	if (kind === "silent") return { ...left, silentToken: lock.Token };
	if (kind === "overdue") return { ...left, proof: { ...proof, isOverdue: true } };
	return { ...left, proof, silentToken: isSilentToo === true ? lock.Token : undefined };
}

/**
 * The reason why a replay did not decide a redo record:
 *
 * - `never`: no server can apply it any more, for example because one of its locks was taken.
 * - `notHere`: this server lacks the driver of a participant.
 * - `failing`: a request keeps failing, or a participant's lock cannot be taken yet.
 * - `lapsed`: the server that wrote it may be back.
 * - `refusal`: this version of the game rejects a participant's data, for the given reason.
 */
export type Hindrance = "never" | "notHere" | "failing" | "lapsed" | { readonly refusal: string };

/** The result of replaying a crashed server's late commit: its outcome, or why it has none yet. */
export type ReplayResult = Outcome | Hindrance;

/** What is known about one attempt to take a lock. */
export interface TakeoverProgress {
	/** Who wants the record: a load, a write that takes no session lock, or a sweep. */
	readonly taker: "load" | "write" | "sweep";
	/** Whether the holder's log has a late commit to replay for this profile, and how the last replay ended. */
	readonly redo: "absent" | "untried" | ReplayResult;
	/** True if the holder is only known to be silent, and its heartbeats could prove that it has stopped. */
	readonly canProve?: boolean;
	/**
	 * Seconds until a commit that this server cannot replay may be abandoned. `unknown` if that timer could not be
	 * read.
	 */
	readonly grace?: number | "unknown";
	/** True if `redo` is the result of the final replay, made after the time for other servers to try has run out. */
	readonly isLastTry?: boolean;
	/** True if the caller's deadline has passed. */
	readonly isOutOfTime?: boolean;
}

/**
 * The next step of a takeover. A *redo record* in the holder's log has the data of a commit that it could not finish.
 *
 * - `prove`: wait for proof that the holder has stopped, since the other participants' locks may not have expired.
 * - `replay`: store the redo record.
 * - `readGrace`: start or read the timer that gives other servers time to replay it.
 * - `take`: take the lock, which abandons a redo record that is still undecided.
 * - `retry` and `fail`: leave the lock alone, and try again after a pause or return an error.
 */
export type TakeoverStep = "prove" | "replay" | "readGrace" | "take" | "retry" | "fail";

/** Decides what a server does next to take a lock (rule E18). Throws if `progress` is impossible. Pure. */
export function nextStep({ taker, redo, canProve, grace, isLastTry, isOutOfTime }: TakeoverProgress): TakeoverStep {
	const isTried = redo !== "absent" && redo !== "untried";
	invariant(grace === undefined || (isTried && taker !== "sweep"), "only a failed replay starts a grace period");
	invariant(isLastTry !== true || grace === 0, "the last replay follows the grace period (rule E18)");
	if (redo === "untried") return canProve === true ? "prove" : "replay";
	if (redo === "absent" || redo === "committed" || redo === "aborted" || redo === "never") return "take";
	// No player is waiting for background cleanup, so it never abandons a commit that another server or a later attempt
	// could store.
	if (redo === "lapsed" || taker === "sweep") return "retry";
	// A place that lacks a driver may be the game's only entrance, so its players cannot wait for another place.
	if (redo === "notHere" && taker === "load") return "take";
	if (grace === undefined) return "readGrace";
	// Replay once more before giving up. The earlier failure may have been an outage, and reading the timer shows that
	// the store works again.
	if (grace === 0) return redo === "failing" && isLastTry !== true ? "replay" : "take";
	// This server would reject the data on every try, so a load fails at once. A write keeps its edits and comes back.
	const givesUp = grace !== "unknown" && typeIs(redo, "table") ? taker === "load" : isOutOfTime === true;
	return givesUp ? "fail" : "retry";
}
