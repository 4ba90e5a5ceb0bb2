import { isMemoryFull } from "../backend/robloxErrors";
import { logWarning } from "../util/warnings";
import { MemoryDriver, MemorySet } from "./memoryDriver";
import { BatonError, signed } from "../errors";
import { Platform } from "../platform/platform";
import { err, Result } from "../result";
import { invariant } from "../util/invariant";
import { Pace } from "../util/pace";
import { HEARTBEAT, PROOF } from "../util/timing";
import { Waiter } from "../util/waiter";

/** The map of all servers' presence keys. */
export const PRESENCE_MAP = "CKPresence";

/** Beats count from here, so that none takes more of a full MemoryStore than the last. Older releases count from 1. */
const FIRST_NUMBER = 100_000_000;

/** The map, as far as presence needs it. */
export type PresenceStore = Pick<MemoryDriver<number>, "get" | "set" | "remove"> & {
	update?(
		key: string,
		transform: (value: number | undefined) => number | undefined,
		ttlSeconds?: number,
	): Result<number | undefined>;
};

/** @deprecated The answer of `Handoff.read`. `untrusted` is an empty read that proves nothing. */
export type PresenceReading = "alive" | "stopped" | "untrusted" | "unknown";

/**
 * What this server's locks may say of its heartbeat:
 *
 * - `untold`: that it beats, while it does. Its drivers have not heard of that yet.
 * - `told`: the same, and they have.
 * - `withdrawn`: nothing, until it has beaten for long enough again.
 * - `stopped`: nothing, for good.
 */
type Claim = "untold" | "told" | "withdrawn" | "stopped";

/**
 * This server's proof of life, and its reading of others'. A server that cannot beat knows it, says so in its locks
 * (`flag`) and judges nobody, unless it only lacks the room.
 */
export class Presence {
	/** Changes whenever an earlier empty read stops counting. */
	public epoch = 0;
	/** When the last answered beat was sent; it cannot expire before that plus its lifetime. */
	private beatAt?: number;
	/** The last moment at which something was wrong with this server's own beats. */
	private badAt: number;
	private lostUntil = -math.huge;
	/** Whether the map is known to tell that it made a key anew, as it has to for a server's first beat. */
	private tellsCreation = false;
	/** Resolved when the beat under way is answered or has failed. */
	private beating?: Waiter<true>;
	private claim: Claim = "untold";
	/** Whether the last beat was not answered, and so may still land. */
	public isFailing = false;
	/** Whether it was refused for lack of memory. */
	private isRefused = false;
	/** The number of the last beat, and of the last answered one. */
	private sentNumber = FIRST_NUMBER;
	private answeredNumber = math.huge;
	private lastAnswer?: MemorySet;
	private watchdog?: thread;

	/**
	 * @param onSilent Called when this server has not beaten for so long that its locks must not say it does.
	 * @param onBack Called when they may say it again.
	 */
	public constructor(
		private readonly platform: Platform,
		private readonly jobId: string,
		private readonly store: PresenceStore,
		private readonly onSilent: () => void,
		private readonly onBack: () => void,
		/** How quickly MemoryStore answers this server. */
		public readonly pace: Pace = new Pace(),
	) {
		this.badAt = platform.clock();
	}

	/**
	 * Writes one beat, or waits for the one under way. Yields. Warns of the first failure in a row. Returns what
	 * the map did with this beat; undefined if that is not known.
	 */
	public beat(): MemorySet | undefined {
		if (this.isStopped()) return undefined;
		if (this.beating !== undefined) {
			this.settle();
			return this.lastAnswer;
		}
		const beating = new Waiter<true>(this.platform);
		this.beating = beating;
		const sent = this.platform.clock();
		this.sentNumber += 1;
		const number = this.sentNumber;
		const [fine, answer] = pcall(() => this.store.set(this.jobId, number, HEARTBEAT.lifetime));
		this.beating = undefined;
		const isAnswered = fine && answer.success;
		if (isAnswered) this.answeredNumber = number;
		if (this.isStopped()) this.isFailing = !isAnswered;
		else this.answered(sent, fine ? answer : err(new BatonError("roblox", tostring(answer))));
		const told = fine && answer.success ? answer.value : undefined;
		this.lastAnswer = told;
		if (told !== undefined && this.pace.lag() > 0) this.followUp(sent, number);
		beating.resolve(true);
		return told;
	}

	/** Yields until no beat is under way; whether none can land any more. */
	public settle(): boolean {
		this.beating?.wait();
		return !this.isFailing;
	}

	/** A slow heartbeat can swallow the next one. Send an extra one before the locks must drop `Presence`. */
	private followUp(sent: number, number: number): void {
		const { task: taskLibrary, clock } = this.platform;
		taskLibrary.delay(math.max(0, sent + HEARTBEAT.period + HEARTBEAT.follow - clock()), () => {
			if (this.sentNumber === number) this.beat();
		});
	}

	private answered(sent: number, answer: Result<MemorySet>): void {
		this.isRefused = !answer.success && isMemoryFull(answer.error.message);
		if (!answer.success) {
			this.markBad();
			if (!this.isFailing) {
				const what =
					"this server's presence cannot be written to MemoryStore, so other servers cannot see that this one runs. " +
					"After a crash, its players may have to wait for their session locks to expire. If the data store fails, too, other servers may take the records of players who join them";
				logWarning(this.platform, "heartbeat_failing", signed(`${what}: ${answer.error.message}`));
			}
			this.isFailing = true;
			// The next regular beat is answered a moment after the flag has lapsed, and that would cost a write of every lock.
			if (this.isBeating()) this.platform.task.delay(HEARTBEAT.retry, () => this.beat());
			return;
		}
		this.isFailing = false;
		// A key that was there moments ago and had to be made anew was not expired: the map lost it, and others' keys too.
		if (answer.value === "created") {
			this.tellsCreation = true;
			if (this.beatAt !== undefined && sent - this.beatAt < HEARTBEAT.lifetime) this.markLost();
			else this.markBad();
		} else if (answer.value === "unsure") {
			// It may have made its key anew, so nothing may be concluded for a while.
			this.markBad();
		}
		this.beatAt = sent;
		this.watch(sent);
		if (!this.flag() || this.claim === "told") return;
		this.claim = "told";
		this.onBack();
	}

	/**
	 * This server's entry of tails could not be written after a silence, and may still be closed. So flags that were
	 * withdrawn stay so for now. Does not yield.
	 */
	public stayWithdrawn(): void {
		if (this.claim === "withdrawn") this.badAt = this.platform.clock();
	}

	/** What a lock that is written now may say about this server. Does not yield. */
	public flag(): boolean {
		if (this.isStopped() || !this.isBeating()) return false;
		if (this.claim === "withdrawn" && this.platform.clock() - this.badAt >= HEARTBEAT.trust) this.claim = "untold";
		return this.claim !== "withdrawn";
	}

	/** Whether heartbeats have only just begun to fail, so that locks may still have to drop `Presence`. Does not yield. */
	public isWithdrawing(): boolean {
		return this.isFailing && this.platform.clock() - (this.beatAt ?? -math.huge) < HEARTBEAT.trust;
	}

	/** The number of a server's last beat; `none` once that has expired. Yields. */
	public numberOf(jobId: string): number | "none" | "failed" {
		const found = this.store.get(jobId);
		if (found.status === "found") return found.value;
		return found.status === "empty" ? "none" : "failed";
	}

	/**
	 * Whether this server's own last answered beat is in the map. If not, the map was emptied, or this is an old copy
	 * of it: then it says nothing about other servers. Yields.
	 */
	public findsItself(): boolean {
		return this.readItself() === "current";
	}

	/** The same, but tells a copy that is `behind`, and has an earlier beat of this server, from any other doubt. Yields. */
	public readItself(): "current" | "behind" | "doubtful" {
		const { epoch, answeredNumber } = this;
		if (!this.isBeating()) return "doubtful";
		const own = this.numberOf(this.jobId);
		// A beat under way may have put it there just now; its answer tells.
		if (own !== answeredNumber) this.settle();
		// Beats are answered and their key is gone: lost, whatever the next beat is told.
		if (own === "none" && this.isBeating() && this.epoch === epoch) this.markLost();
		if (!typeIs(own, "number") || this.epoch !== epoch) return "doubtful";
		return own >= answeredNumber ? "current" : "behind";
	}

	/** Whether a full MemoryStore has no room for this server's beat, so that it cannot find itself. Does not yield. */
	public isShutOut(): boolean {
		return this.isRefused && !this.isBeating();
	}

	/**
	 * Whether MemoryStore itself, and no old copy, lacks a server's beat (rule T4.7). This tries to create that key for no time
	 * at all. A full store refuses only what makes it grow, so the refusal tells as much as the write would. Yields.
	 */
	public probe(jobId: string): boolean {
		const { store } = this;
		if (store.update === undefined) return false;
		const runs = { empty: 0, found: 0 };
		const create = (beat: number | undefined): number | undefined => {
			runs[beat === undefined ? "empty" : "found"] += 1;
			return beat === undefined ? FIRST_NUMBER : undefined;
		};
		const answer = store.update(jobId, create, 0);
		return runs.found === 0 && runs.empty > 0 && (answer.success || isMemoryFull(answer.error.message));
	}

	/** Whether a copy of an older release beats under this server's name as well. It may be missed. Yields. */
	public findsRival(): boolean {
		const isRivals = (): boolean => {
			const own = this.numberOf(this.jobId);
			return typeIs(own, "number") && own < FIRST_NUMBER;
		};
		if (isRivals()) return true;
		this.platform.task.wait(HEARTBEAT.period / 2);
		return !this.isStopped() && isRivals();
	}

	/** Whether this server would have noticed that the map was lost. Does not yield. */
	public canJudge(): boolean {
		return this.isBeating() && this.platform.clock() - this.badAt >= HEARTBEAT.trust && !this.isLost();
	}

	/** Seconds between two empty reads that prove a stop. */
	public silenceSeconds(): number {
		if (this.isShutOut()) return PROOF.untold + this.pace.lag();
		return this.tellsCreation ? PROOF.missed + this.pace.lag() : PROOF.untold;
	}

	/** No beat starts after this, and no lock says that this server beats. Does not yield. */
	public stop(): void {
		this.claim = "stopped";
		if (this.watchdog !== undefined) this.platform.task.cancel(this.watchdog);
		this.watchdog = undefined;
	}

	/** Removes this server's key. Yields. */
	public remove(): void {
		this.store.remove(this.jobId);
	}

	private isStopped(): boolean {
		return this.claim === "stopped";
	}

	private isBeating(): boolean {
		return this.beatAt !== undefined && this.platform.clock() - this.beatAt < HEARTBEAT.flag;
	}

	/** Whether the map was lost a short time ago, so that it says nothing about anybody yet. Does not yield. */
	public isLost(): boolean {
		return this.platform.clock() < this.lostUntil;
	}

	private markBad(): void {
		this.badAt = this.platform.clock();
		this.epoch += 1;
	}

	private markLost(): void {
		this.lostUntil = this.platform.clock() + HEARTBEAT.lost;
		this.markBad();
	}

	private watch(sent: number): void {
		const { task: taskLibrary, clock } = this.platform;
		if (this.watchdog !== undefined) taskLibrary.cancel(this.watchdog);
		this.watchdog = taskLibrary.delay(math.max(0, sent + HEARTBEAT.flag - clock()), () => {
			this.watchdog = undefined;
			invariant(!this.isStopped(), "a heartbeat that has stopped is not watched");
			this.claim = "withdrawn";
			this.markBad();
			this.onSilent();
		});
	}
}
