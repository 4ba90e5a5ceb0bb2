import { Answer, Transform } from "../../backend/backend";
import { isThrottled } from "../../backend/robloxErrors";
import { Waiting } from "../../backend/timeouts";
import { asTransform } from "../../record/shape";
import { StoredRecord } from "../../record/types";
import { DataPart, RecordChange, WriteDecision, writeUnderLock } from "../../record/write";
import { Decisions } from "../../recovery/decisions";
import { ok, Result } from "../../result";
import { reasonOf } from "../../util/causes";
import { WriteSequence, SentWrite } from "./writeSequence";

/**
 * The most versions of the data that the record may hold after failed saves (`WriteSequence.bases`). The patch in the
 * write-ahead log must apply to each of them, so this bounds its size.
 */
const MAX_BASES = 3;

/** One write under a session's lock. */
export interface SessionWrite {
	readonly body: RecordChange;
	/** The data that the write stores. Undefined if it leaves the data unchanged. */
	readonly part?: DataPart;
	/** True if `part` is a commit's outcome, which the session adopts only once it is stored. */
	readonly isOutcome?: boolean;
	readonly releases?: boolean;
	/**
	 * Called in each run of a release's transform. If it returns true, the write saves but keeps the lock. Does not
	 * yield.
	 */
	readonly keepsLock?: () => boolean;
	/** True for a plain save, which can be sent again with the same sequence number. */
	readonly isSave?: boolean;
}

/** What a {@link Sender} needs from its session. Only `update` yields. */
export interface SenderContext {
	/** Sends one update of the record. Calls `onLate` if the update succeeds after this call has failed. */
	readonly update: (
		waiting: Waiting,
		transform: Transform<WriteDecision>,
		onLate: (answer: Answer<WriteDecision>) => void,
	) => Result<Answer<WriteDecision>>;
	/** Called when a release's late response shows that the session no longer holds the lock. */
	readonly onLateRelease: (decision: WriteDecision, hasData: boolean) => void;
	/** Returns the value for the lock's `Presence` flag, which tells other servers that this one writes heartbeats. */
	readonly presence: () => boolean | undefined;
	/** Returns the size of a record with `data`, for the key's write quota. */
	readonly bytesOf?: (record: StoredRecord, data: object) => number;
	/**
	 * Called when a write is known to be stored. `written` is the new record, unless an earlier try had already stored
	 * it.
	 */
	readonly onStored: (part: DataPart | undefined, written: StoredRecord | undefined) => void;
}

/** Returns true if a release's result shows that the record no longer has the session's lock. Pure. */
export function isUnlocked(decision: WriteDecision): boolean {
	if (decision.write !== undefined) return decision.write.Lock === undefined;
	return decision.keep === "lost" || (decision.keep === "mine" && decision.seq === undefined);
}

/**
 * Sends one session's writes, and records each result in its `WriteSequence`.
 *
 * Invariant (rules 1.1 and 1.2): every write is fenced by the lock's token, turn and sequence number, and counts as
 * stored only after a response that proves it.
 */
export class Sender {
	/**
	 * The transactions whose outcome is known, but whose `Pending` field may still be on the record. The next write
	 * removes it.
	 */
	public readonly decisions = new Decisions();
	/** The last write, if it was a save that failed and may still be applied. */
	private unanswered?: { readonly write: SessionWrite; readonly sent: SentWrite };
	/** How many runs of a release's transform may have unlocked the record since the last acknowledged write. */
	private possibleReleases = 0;

	public constructor(
		private readonly sequence: WriteSequence,
		private readonly context: SenderContext,
	) {}

	/** Returns true if a release may have been stored, so that another server may have had the record since. */
	public mayHaveReleased(): boolean {
		return this.possibleReleases > 0;
	}

	/**
	 * Returns the last failed save if it must be sent again instead of a new one, because the record may already hold
	 * any of `MAX_BASES` versions of the data. Otherwise each try during an outage would add a version, and memory use
	 * and the log would grow. Does not yield.
	 */
	public toRepeat(): SessionWrite | undefined {
		const { unanswered, sequence, context } = this;
		if (unanswered === undefined || sequence.bases.size() < MAX_BASES) return undefined;
		const { token, presence } = unanswered.sent;
		return token === sequence.token() && presence === context.presence() ? unanswered.write : undefined;
	}

	/**
	 * Makes one try of a write. `current` is the data that a save would store now. Yields. After an error, the write
	 * may still be applied.
	 */
	public send(
		write: SessionWrite,
		{ current, userIds }: { readonly current: object; readonly userIds?: ReadonlyArray<number> },
		waiting: Waiting,
	): Result<WriteDecision> {
		const { sequence, context, unanswered } = this;
		const { body, part, isOutcome = false, releases, keepsLock } = write;
		const presence = releases === true && keepsLock === undefined ? undefined : context.presence();
		const request = { presence, releases, decided: this.decisions.noted };
		const sent =
			write === unanswered?.write
				? sequence.again(unanswered.sent)
				: sequence.next(request, part?.data, isOutcome ? current : undefined);
		this.unanswered = undefined;
		const isCurrent = (): boolean => sent.token === sequence.token();
		let unlocks = 0;
		const decide = (value: unknown): WriteDecision => {
			// The session has resumed while this release waited in Roblox's queue, and relies on still having the lock.
			if (releases === true && !isCurrent()) return { keep: "superseded" };
			const decision = writeUnderLock(value, keepsLock?.() === true ? { ...sent, releases: false } : sent, body);
			if (releases === true && isUnlocked(decision)) {
				unlocks += 1;
				this.possibleReleases += 1;
			}
			return decision;
		};
		const onLate = (late: Answer<WriteDecision>): void => {
			if (releases !== true || !isCurrent() || !isUnlocked(late.report)) return;
			this.answered(sent, late, part);
			context.onLateRelease(late.report, part !== undefined);
		};
		const bytesOf = (record: StoredRecord): number => context.bytesOf?.(record, part?.data ?? current) ?? 0;
		const answer = context.update(waiting, asTransform(decide, userIds, bytesOf), onLate);
		if (!answer.success) {
			// Roblox does not apply a write that it rejects or throttles.
			if (answer.error.kind === "rejected" || isThrottled(reasonOf(answer.error)))
				this.possibleReleases = math.max(0, this.possibleReleases - unlocks);
			if (answer.error.retryable === false) sequence.refused(sent);
			else if (write.isSave === true) this.unanswered = { write, sent };
			return answer;
		}
		this.answered(sent, answer.value, part);
		return ok(answer.value.report);
	}

	/** Records what a write's response proves about the record. Does not yield. */
	private answered(sent: SentWrite, { report, mayHaveWritten }: Answer<WriteDecision>, part?: DataPart): void {
		const { sequence, decisions } = this;
		if (report.write !== undefined || report.keep === "mine") {
			this.possibleReleases = 0;
			const seq = report.write !== undefined ? sent.seq : report.seq;
			// `mine` means that the record already has this write's effect, possibly from an earlier try. Only the
			// stored sequence number shows which, since Roblox may run a transform and then discard its result.
			const isOwn = report.write !== undefined || seq === sent.seq;
			if (isOwn) sequence.landed(sent, seq);
			// This write changed nothing because an earlier try was already stored, so the lock has the `Presence` flag
			// of that earlier try.
			else if (sent.releases !== true) sequence.landed({ ...sent, presence: sequence.maySayPresent }, seq);
			// The record is released, possibly by an earlier run of this write's transform, which carries no data. So
			// do not count the data of an earlier release as stored.
			else if (mayHaveWritten === true && sent.data === undefined) sequence.landed(sent, seq);
			else sequence.foundReleased(sent);
			// Only a write that was just applied is known to have removed the decided transactions' `Pending`. An
			// earlier try may have been sent before they were decided.
			if (report.write !== undefined && !sent.decided.isEmpty()) decisions.seenClean(sent.decided);
			this.context.onStored(part, report.write);
		} else if (mayHaveWritten === true) {
			sequence.mayHaveLanded(sent);
		} else {
			sequence.refused(sent);
		}
	}
}
