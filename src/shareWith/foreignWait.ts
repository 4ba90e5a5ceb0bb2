import { Store } from "../backend/store";
import { asTransform, shapeOf } from "../record/shape";
import { StoredRecord } from "../record/types";
import { logWarning } from "../util/diagnostics/warnings";
import { SessionTag, SharedRecord, SharingTimes, timesOf } from "./format";

/** The interval between release requests, and between polls once this much time has passed. */
const STEP_SECONDS = 5;
/** The minimum time that a holder gets to respond, however long the load waited before asking. */
const ANSWER_SECONDS = 20;
/** How long a load keeps trying after it has become entitled to take the lock. */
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
	/** The `ForceLoadSession` job id that the first attempt of `claim` found, for the lock with `token`. */
	private replaces?: { readonly token: string; readonly asker?: string };
	private waitsUntil = 0;
	private publishedAt = -math.huge;

	public constructor(
		private readonly context: ForeignContext,
		private readonly key: string,
	) {}

	/** Returns the earliest time at which the load may give up, on the platform's clock. */
	public deadline(): number {
		return this.waitsUntil;
	}

	/**
	 * Requests the lock in `found` if another library holds it, and clears it once the wait is over. Yields. Returns
	 * the minimum seconds until the next load attempt.
	 */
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
	 * Like `meet`, but for a session of any library. Calls `take` once the holder has been silent for the protocol's
	 * timeout, counted from `since` on the platform's clock, or else from the request.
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
	 * Writes this server to `ForceLoadSession`, once per load. That orders competing loads without a clock. Yields.
	 * Returns false if a newer load has replaced this one.
	 */
	public claim(found: StoredRecord): boolean {
		const { store, tag } = this.context;
		const record = found as SharedRecord;
		const { Token: token } = record.Lock!;
		if (this.asked === undefined) {
			let isLate = false as boolean;
			// During the first attempt, a rerun of the transform only means a write conflict, so the last writer wins.
			let isFirst = this.replaces?.token !== token;
			const naming = (now: SharedRecord): SharedRecord | "done" | undefined => {
				const asker = now.MetaData.ForceLoadSession?.[1];
				// A retry keeps `replaces`: the first attempt may have been stored, and then replaced by a newer load.
				if (isFirst || this.replaces?.token !== token) this.replaces = { token, asker };
				isLate = asker !== undefined && asker !== this.replaces.asker && asker !== tag[1];
				// Writing it again would take the quota that a large record's release waits for.
				if (asker === tag[1]) return "done";
				return isLate ? undefined : { ...now, MetaData: { ...now.MetaData, ForceLoadSession: tag } };
			};
			// Skip the write if a timed-out attempt was stored after all, since another would be just as slow.
			if ((!isFirst && this.isAsking(record)) || this.change(token, naming)) {
				this.asked = { token, at: store.platform.clock() };
				this.waitsUntil = this.asked.at + this.stealSecondsOf(record) + GRACE_SECONDS;
			}
			isFirst = false;
			return !isLate || this.giveWay();
		}
		return this.isAsking(record) ? this.waitsFor(token) : this.giveWay();
	}

	/** Returns false, and gives up, if the session `token` began after this load's request. Does not yield. */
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
	 * Updates the record only if its lock has `token`, so a late or repeated write is harmless. Yields. Returns true if
	 * it wrote, or if `body` returned `done`.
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
