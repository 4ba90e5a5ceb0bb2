import { Store } from "../backend/store";
import { asTransform, shapeOf } from "../record/shape";
import { StoredRecord } from "../record/types";
import { logWarning } from "../util/warnings";
import { SessionTag, SharedRecord, SharingTimes, timesOf } from "./format";

/** Seconds between two requests or two late looks. */
const STEP_SECONDS = 5;
/** Seconds that a holder has for its answer at least, however long the load has waited before it asked. */
const ANSWER_SECONDS = 20;
/** Seconds that a load goes on after it may take the record. */
const GRACE_SECONDS = 15;

export interface ForeignContext {
	readonly store: Store;
	readonly times: SharingTimes;
	/** This server. */
	readonly tag: SessionTag;
	/** Publishes a request to end the record's session. Does not yield. */
	readonly requestEnd: (record: SharedRecord) => void;
}

/** One load's wait for a server on ProfileStore or ProfileService, by their protocol: ask, wait, then take the record. */
export class ForeignWait {
	/** Whether another server has asked for the record since this load has. */
	public isSuperseded = false;
	private asked?: { readonly token: string; readonly at: number };
	/** Whose name its first try to ask has found in the record. */
	private replaces?: { readonly token: string; readonly asker?: string };
	private waitsUntil = 0;
	private publishedAt = -math.huge;

	public constructor(
		private readonly context: ForeignContext,
		private readonly key: string,
	) {}

	/** Until when the load goes on at least, on the platform's clock. */
	public deadline(): number {
		return this.waitsUntil;
	}

	/** A try has ended, and has found this record locked, if any. Yields. Returns the least pause before the next, in seconds. */
	public meet(found: StoredRecord | undefined): number {
		if (found?.Lock?.Foreign !== true) return 0;
		const { store } = this.context;
		const { Token, JobId } = found.Lock;
		return this.ask(found, undefined, (seconds) => {
			if (!this.change(Token, (now) => (this.isAsking(now) ? { ...now, Lock: undefined } : undefined))) return;
			logWarning(
				store.platform,
				"old_library_crashed",
				`Baton: took "${this.key}" in store "${store.name}" from server ` +
					`${JobId}, which is not on Baton and has not responded for ${seconds} ` +
					"s. Any unsaved changes of that server are lost",
				{ store: store.name, key: this.key },
			);
		});
	}

	/**
	 * The same for any session. Calls `take` once that has not answered for as long as the protocol allows, counted from `since`
	 * on the platform's clock, or else from the request.
	 */
	public ask(found: StoredRecord, since: number | undefined, take: (seconds: number) => void): number {
		const { store, requestEnd } = this.context;
		const { clock } = store.platform;
		const record = found as SharedRecord;
		const stealSeconds = this.stealSecondsOf(record);
		if (!this.claim(record)) return STEP_SECONDS;
		if (this.asked === undefined) return 0;
		const waited = clock() - this.asked.at;
		const left = this.secondsLeft(stealSeconds, since);
		if (left <= 0) {
			take(stealSeconds);
			return 0;
		}
		if (clock() - this.publishedAt >= STEP_SECONDS) {
			this.publishedAt = clock();
			requestEnd(record);
		}
		// If little time is left, wait for all of it now, which saves one poll.
		return waited < STEP_SECONDS ? 0 : left < 1.5 * STEP_SECONDS ? left : STEP_SECONDS;
	}

	/** Seconds until `ask` takes the record; `math.huge` before this load has asked. Does not yield. */
	public secondsLeft(stealSeconds: number, since: number | undefined): number {
		const { asked } = this;
		if (asked === undefined) return math.huge;
		const now = this.context.store.platform.clock();
		return math.max(
			math.min(ANSWER_SECONDS, stealSeconds) - (now - asked.at),
			(since ?? asked.at) + stealSeconds - now,
		);
	}

	/**
	 * Names this server in the record as the last that wants it, unless this load has done so. That puts loads in order without
	 * any clock. Yields. Returns false if another has come since.
	 */
	public claim(found: StoredRecord): boolean {
		const { store, tag } = this.context;
		const record = found as SharedRecord;
		const { Token: token } = record.Lock!;
		if (this.asked === undefined) {
			let isLate = false as boolean;
			// While the first try lasts, a run that follows another has only lost a race, and the last write wins.
			let isFirst = this.replaces?.token !== token;
			const naming = (now: SharedRecord): SharedRecord | "done" | undefined => {
				const asker = now.MetaData.ForceLoadSession?.[1];
				// An earlier try may have landed without an answer, and a newer load have come since.
				if (isFirst || this.replaces?.token !== token) this.replaces = { token, asker };
				isLate = asker !== undefined && asker !== this.replaces.asker && asker !== tag[1];
				// Writing it again would take the quota that a large record's release waits for.
				if (asker === tag[1]) return "done";
				return isLate ? undefined : { ...now, MetaData: { ...now.MetaData, ForceLoadSession: tag } };
			};
			// A slow store has taken an earlier try, and would take as long to say so again.
			if ((!isFirst && this.isAsking(record)) || this.change(token, naming)) {
				this.asked = { token, at: store.platform.clock() };
				this.waitsUntil = this.asked.at + this.stealSecondsOf(record) + GRACE_SECONDS;
			}
			isFirst = false;
			return !isLate || this.giveWay();
		}
		return this.isAsking(record) ? this.waitsFor(token) : this.giveWay();
	}

	/** A try has met this session. Returns false if it has begun since this load asked for another. Does not yield. */
	public waitsFor(token: string): boolean {
		return this.asked === undefined || this.asked.token === token || this.giveWay();
	}

	/** The JobId of a server that has asked for this record after this load has, if any. Does not yield. */
	public laterAsker(record: StoredRecord): string | undefined {
		const asker = (record as Partial<SharedRecord>).MetaData?.ForceLoadSession?.[1];
		return this.asked !== undefined && asker !== this.context.tag[1] ? asker : undefined;
	}

	/** The newest caller wins: the player has moved on. */
	private giveWay(): false {
		this.waitsUntil = 0;
		this.isSuperseded = true;
		return false;
	}

	private stealSecondsOf({ Lock, MetaData }: SharedRecord): number {
		const { times } = this.context;
		return (Lock!.Foreign === true ? timesOf(MetaData.ActiveSession as SessionTag, times) : times).stealSeconds;
	}

	private isAsking({ MetaData }: SharedRecord): boolean {
		return MetaData.ForceLoadSession?.[1] === this.context.tag[1];
	}

	/**
	 * Harmless when it lands late or twice: it needs the very session that was met. Yields. Returns whether it wrote, or
	 * `body` has found the change `done`.
	 */
	private change(token: string, body: (record: SharedRecord) => SharedRecord | "done" | undefined): boolean {
		const transform = asTransform((value) => {
			const shape = shapeOf(value);
			const isSameSession = shape.kind === "record" && shape.record.Lock?.Token === token;
			const changed = isSameSession ? body(value as SharedRecord) : undefined;
			return { write: changed !== "done" ? changed : undefined, isMade: changed !== undefined };
		});
		const { store } = this.context;
		const answer = store.update(this.key, "player", transform);
		return answer.success && answer.value.report.isMade;
	}
}
