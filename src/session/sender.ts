import { Answer, Transform } from "../backend/backend";
import { Waiting } from "../backend/timeouts";
import { asTransform } from "../record/shape";
import { StoredRecord } from "../record/types";
import { Body, DataPart, WriteDecision, writeUnderLock } from "../record/write";
import { Decisions } from "../recovery/decisions";
import { ok, Result } from "../result";
import { Ledger, SentWrite } from "./ledger";

/** The most versions of the data that failed saves may leave in doubt. A tail has to patch each of them. */
const MOST_BASES = 3;

/** One write under a session's lock. */
export interface SessionWrite {
	readonly body: Body;
	/** What the record holds once the write has landed; undefined: it leaves the data. */
	readonly part?: DataPart;
	readonly releases?: boolean;
	/** Asked in each run of a release's transform. If it says so, the release lands as a save. Does not yield. */
	readonly keepsLock?: () => boolean;
	/** Whether it only stores the data, so that it can be sent again under its number. */
	readonly isSave?: boolean;
}

/** What a {@link Sender} needs of its session. Only `update` yields. */
export interface SenderContext {
	/** One update of the record. */
	readonly update: (waiting: Waiting, transform: Transform<WriteDecision>) => Result<Answer<WriteDecision>>;
	/** What a lock may say of this server's heartbeat now. */
	readonly presence: () => boolean | undefined;
	/** The size of a record with these data, for its key's quota. */
	readonly bytesOf?: (record: StoredRecord, data: object) => number;
	/** A write was answered as stored. `written` is the record, unless an earlier try had stored it. */
	readonly onStored: (part: DataPart | undefined, written: StoredRecord | undefined) => void;
}

/** Numbers, fences and notes every write of one session. */
export class Sender {
	/** The decided transactions that the record may still carry. */
	public readonly decisions = new Decisions();
	/** The last write, if it may still land. */
	private unanswered?: { readonly write: SessionWrite; readonly sent: SentWrite };

	public constructor(
		private readonly ledger: Ledger,
		private readonly context: SenderContext,
	) {}

	/**
	 * The unanswered save to send again in place of a new one, once too many are in doubt. So an outage takes no more memory
	 * and no longer tails with each try. Does not yield.
	 */
	public toRepeat(): SessionWrite | undefined {
		const { unanswered, ledger, context } = this;
		if (unanswered === undefined || ledger.bases.size() < MOST_BASES) return undefined;
		const { token, presence } = unanswered.sent;
		return token === ledger.token() && presence === context.presence() ? unanswered.write : undefined;
	}

	/** One try of one write. `current` are the session's stable data. Yields. Errors: the write may have landed, or may yet. */
	public send(
		write: SessionWrite,
		{ current, userIds }: { readonly current: object; readonly userIds?: ReadonlyArray<number> },
		waiting: Waiting,
	): Result<WriteDecision> {
		const { ledger, context, unanswered } = this;
		const { body, part, releases, keepsLock } = write;
		const presence = releases === true && keepsLock === undefined ? undefined : context.presence();
		const request = { presence, releases, decided: this.decisions.noted };
		const sent =
			write === unanswered?.write ? ledger.again(unanswered.sent) : ledger.next(request, part?.data, current);
		this.unanswered = undefined;
		const transform = asTransform(
			(value) => writeUnderLock(value, keepsLock?.() === true ? { ...sent, releases: false } : sent, body),
			userIds,
			(record) => context.bytesOf?.(record, part?.data ?? current) ?? 0,
		);
		const answer = context.update(waiting, transform);
		if (!answer.success) {
			if (answer.error.retryable === false) ledger.refused(sent);
			else if (write.isSave === true) this.unanswered = { write, sent };
			return answer;
		}
		this.answered(sent, answer.value, part);
		return ok(answer.value.report);
	}

	/** Notes what an answered write has done to the record. Does not yield. */
	private answered(sent: SentWrite, { report, mayHaveWritten }: Answer<WriteDecision>, part?: DataPart): void {
		const { ledger, decisions } = this;
		if (report.write !== undefined || report.keep === "mine") {
			const seq = report.write !== undefined ? sent.seq : report.seq;
			// A run that wanted to write may also have lost its race to an earlier write, so it proves nothing.
			const isOwn = report.write !== undefined || seq === sent.seq;
			if (isOwn) ledger.landed(sent, seq);
			// Found there by an earlier write, whose lock says what that one said.
			else if (sent.releases !== true) ledger.landed({ ...sent, presence: ledger.maySayPresent }, seq);
			// It may have come before an earlier release with data.
			else if (mayHaveWritten === true && sent.data === undefined) ledger.landed(sent, seq);
			else ledger.foundReleased(sent);
			// An earlier write that was found there may have been sent before these transactions were decided.
			if (report.write !== undefined && !sent.decided.isEmpty()) decisions.seenClean(sent.decided);
			this.context.onStored(part, report.write);
		} else if (mayHaveWritten === true) {
			ledger.mayHaveLanded(sent);
		} else {
			ledger.refused(sent);
		}
	}
}
