import { Platform } from "../platform/platform";
import { Evidence } from "./evidence";
import { Presence } from "./presence";
import { BatonError } from "../errors";
import { StoredLock } from "../record/types";
import { ok, Result } from "../result";
import { EntryRead } from "../tails/entry";
import { FoundTails, Generation } from "../tails/generation";
import { PeerTails } from "../tails/peerTails";
import { Operation } from "../util/operation";
import { servedAt } from "../util/pace";
import { MOMENT_SECONDS, PROOF } from "../util/timing";
import { Worker } from "../util/worker";

/** So many looks span more than the longest silence that a proof needs. */
const MOST_LOOKS = 64;

/** The calls that a proof takes, one after another. */
const PROOF_READS = 7;

/** The calls that a look waits for: two reads, and this server's own heartbeat if that is under way. */
const LOOK_CALLS = 3;

/** The proof that a server has stopped. */
export interface Death extends Omit<FoundTails, "entry"> {
	/** Its closed entry, with what it had not saved; undefined if it has none. Then the proof is weaker. */
	readonly tails?: Generation;
	/** On the platform's clock: when its silence was first seen, and when it was last confirmed. */
	readonly since: number;
	readonly at: number;
	/** As `Pace.lag`, at that time. */
	readonly lag?: number;
}

/** Whether a proof still counts. A slow look dates it by its start, and the next renews it at its end. Pure. */
export function isFresh(death: Death | undefined, now: number): death is Death {
	return death !== undefined && now - death.at <= PROOF.fresh + 2 * LOOK_CALLS * (death.lag ?? 0);
}

/** The closed tails of a server that has stopped. Pure. */
export function tailsOf({ tails, spill, gap }: Death): FoundTails {
	return { entry: tails, spill, gap };
}

/** Returns evidence against `lock` that holds as long as `watch` confirms this proof. Does not yield. */
export function evidenceOf(watch: LifeWatch, death: Death, lock: StoredLock): Evidence {
	return { kind: "stopped", lock, tails: tailsOf(death), holds: watch.confirms(death) };
}

/** What the looks so far have found. */
interface Findings {
	/** Its last beat: the number, and when that was read first and last. `isNew`: an earlier one was read before it. */
	readonly beat?: { readonly number: number; readonly first: number; readonly last: number; readonly isNew: boolean };
	/** When its beat was first found gone, and what its entry was then. */
	readonly gone?: { readonly at: number; readonly entry: Generation | "none"; readonly epoch: number };
}

/** A watch over a silent server. Neither function yields. */
export interface Silence {
	/** Whether neither the poll before the watch nor a later one has found a heartbeat. False after `stop`. */
	readonly holds: () => boolean;
	readonly stop: () => void;
}

/**
 * Watches whether another server lives. All loads that wait for locks of that server share one watch, which looks only
 * while somebody waits. It reads that server's beat and its entry of tails. If the beat is gone and the entry is still
 * there, the beat has expired, and MemoryStore has not lost it. So a server that has just started can judge, too.
 */
export class LifeWatch {
	public death?: Death;
	/** Its entry as last read. It tells which locks that server has given up, and those stay given up. */
	public entry?: Generation;
	/** Why its spill could not be closed. Until it can, there is no proof. */
	public failure?: BatonError;
	private findings: Findings = {};
	/** When the last looks of this silence were served. */
	private emptyLooks = new Array<number>();
	/** Whether the last answered read found no beat, trusted or not. */
	private isEmpty = false;
	/** Whether the last look without a beat was left out. */
	private isSkipped = false;
	/** Whether the looks of this silence rest on probes, in place of this server's own beat (rule T4.7). */
	private isProbing = false;
	private waiting: ReadonlyArray<() => void> = [];
	/** Whether the last poll has left a fresh proof. */
	private wasFresh = false;
	private readonly worker: Worker;
	/** How many polls have found a heartbeat. */
	private beatsSeen = 0;

	public constructor(
		private readonly platform: Platform,
		private readonly presence: Presence,
		private readonly peers: PeerTails,
		private readonly jobId: string,
	) {
		this.worker = new Worker(platform, () => this.turn());
	}

	/** Whether somebody waits for it. */
	public isLooking(): boolean {
		return this.worker.isRunning;
	}

	/** Calls `onDeath` when the server is known to have stopped, until the returned function is called. Does not yield. */
	public wait(onDeath: () => void): () => void {
		this.waiting = [...this.waiting, onDeath];
		this.worker.start();
		return () => {
			this.waiting = this.waiting.filter((other) => other !== onDeath);
		};
	}

	/**
	 * Whether the server beats. Yields until that is known, `seconds` at most, or until `operation` is cancelled. Undefined if
	 * this server cannot tell, and has found no beat in that time.
	 */
	public verdict(seconds = PROOF.verdict, operation?: Operation): Death | "alive" | undefined {
		const { clock, task: taskLibrary } = this.platform;
		const stop = this.wait(() => {});
		const since = clock();
		const isLate = (): boolean => clock() >= since + this.stretch(seconds) || operation?.isCancelled() === true;
		while (!isFresh(this.death, clock()) && !this.isBeating() && !isLate()) {
			taskLibrary.wait(PROOF.poll);
		}
		stop();
		return this.isBeating() ? "alive" : this.death;
	}

	/** Seconds beyond its deadline for which a load waits for a proof. One by probes may start over once. Does not yield. */
	public graceSeconds(): number {
		return this.stretch(PROOF.whole + (this.isProbing ? PROOF.untold : 0));
	}

	/** How long a proof takes now that commonly takes `seconds`: more while MemoryStore is slow. Does not yield. */
	public stretch(seconds: number): number {
		return seconds + PROOF_READS * this.presence.pace.lag();
	}

	/**
	 * For a lock that is stale by age: whether the server beats after all, or else its closed tails. Yields. While
	 * MemoryStore fails it tries until `deadline`, and then goes by the spill alone. Errors: `roblox` if the spill fails.
	 */
	public tailsByAge(deadline: number, operation?: Operation): Result<FoundTails | "alive" | "cancelled"> {
		const { platform, presence, peers, jobId } = this;
		for (let seconds = PROOF.verdict; ; seconds = math.min(PROOF.verdict, deadline - platform.clock())) {
			const life = this.verdict(seconds, operation);
			if (life !== undefined) return ok(life === "alive" || this.isBack(life.at) ? "alive" : tailsOf(life));
			// A watch that was cut short must close nothing.
			if (operation?.isCancelled() === true) return ok("cancelled");
			const entry = this.readEntry();
			const beat = presence.numberOf(jobId);
			if (typeIs(beat, "number")) return ok("alive");
			const silentAt = platform.clock();
			// Others take a closed entry for a proof, so it stays open unless the beat is known to be gone.
			const closed = typeIs(entry, "table") && beat === "none" ? peers.closeEntry(jobId, entry) : undefined;
			if (entry !== "none" && closed === undefined && platform.clock() < deadline) continue;
			const tails = peers.closeSpill(jobId, closed ?? entry);
			return tails.success && this.isBack(silentAt) ? ok("alive") : tails;
		}
	}

	/**
	 * Whether a server that was silent at that moment beats again; undefined if that cannot be read. Yields for a read if a
	 * proof of then had lapsed.
	 */
	public isBack(silentAt: number): boolean | undefined {
		if (this.platform.clock() - silentAt <= PROOF.fresh) return false;
		const beat = this.presence.numberOf(this.jobId);
		return beat === "failed" ? undefined : beat !== "none";
	}

	/** Returns whether this very proof still counts, whenever that is asked. It lapses once nobody waits. No yield. */
	public confirms({ since }: Death): () => boolean {
		return () => isFresh(this.death, this.platform.clock()) && this.death.since === since;
	}

	/** Watches a server whose lock is about to be taken without a proof (rule 2.3). Does not yield. */
	public watchSilence(): Silence {
		const { task: tasks } = this.platform;
		// From now, since other loads may be watching already.
		const { beatsSeen } = this;
		let isOver = this.isBeating();
		// Commonly the write has landed before the polls would begin.
		const timer = tasks.delay(PROOF.withdrawn, () => (stopPolls = this.wait(() => {})));
		let stopPolls = (): void => tasks.cancel(timer);
		return {
			holds: () => !isOver && this.beatsSeen === beatsSeen,
			stop: () => {
				isOver = true;
				stopPolls();
			},
		};
	}

	/** Reads its entry of tails. Yields. */
	public readEntry(): EntryRead {
		const entry = this.peers.readEntry(this.jobId);
		if (entry !== "none" && entry !== "failed") this.entry = entry;
		return entry;
	}

	private isBeating(): boolean {
		return this.findings.beat !== undefined && this.findings.gone === undefined;
	}

	/** Whether a proof may be near: no beat was found at the last look, or slow looks or probes miss one. No yield. */
	public isSilent(): boolean {
		if (this.findings.gone !== undefined) return true;
		return (this.presence.pace.lag() > 0 || this.isProbing) && (this.isEmpty || this.hasStalled());
	}

	/** Whether its beat has kept one number for longer than a living server's does. */
	private hasStalled(): boolean {
		const { beat } = this.findings;
		return beat !== undefined && beat.last - beat.first >= this.missedSeconds();
	}

	/** Its beats may be as late as this server's calls. */
	private missedSeconds(): number {
		return PROOF.missed + this.presence.pace.lag();
	}

	/** Whether the looks since that moment alone make a silence as long as a proof without an entry needs. Does not yield. */
	public isSilentSince(moment: number): boolean {
		const first = this.emptyLooks.find((at) => at >= moment + this.presence.pace.lag());
		return (
			first !== undefined && this.death !== undefined && this.death.at - first >= this.presence.silenceSeconds()
		);
	}

	/** Forgets what was found: the looks begin anew. Does not yield. */
	public doubt(): void {
		this.death = undefined;
		this.failure = undefined;
		this.findings = {};
	}

	/** One poll and its pause. Returns false once nobody waits. */
	private turn(): boolean {
		if (this.waiting.isEmpty()) {
			[this.entry, this.isEmpty, this.wasFresh] = [undefined, false, false];
			this.doubt();
			return false;
		}
		this.look();
		// A proof may have lapsed while a slow spill was closed. The next look confirms it.
		const isNow = isFresh(this.death, this.platform.clock());
		if (isNow && !this.wasFresh) for (const tell of this.waiting) tell();
		this.wasFresh = isNow;
		this.platform.task.wait(this.pauseSeconds());
		return true;
	}

	/** Seconds until the next look. */
	private pauseSeconds(): number {
		const { beat, gone } = this.findings;
		// A new beat lives for 10 s. The next look has to tell only whether the server has missed one.
		if (gone === undefined) return beat?.isNew === true && beat.first === beat.last ? PROOF.missed : PROOF.poll;
		// The beat was not there at the first of two looks. Nothing is proved before the second one.
		// A slow look that comes too early for a proof holds up the one that would make it.
		const needsSilence = this.death === undefined && this.presence.pace.lag() > 0 && !this.hasStalled();
		const span = needsSilence ? this.missedSeconds() + PROOF.jitter : PROOF.withdrawn;
		const left = gone.at + span - this.platform.clock();
		return left > 0 ? left + MOMENT_SECONDS : PROOF.poll;
	}

	private look(): void {
		const { findings, presence } = this;
		const at = this.platform.clock();
		const beat = presence.numberOf(this.jobId);
		// A span of time begins when a slow read was answered, and ends when one was sent.
		const seenAt = servedAt(at, this.platform.clock());
		if (beat !== "failed") this.isEmpty = beat === "none";
		if (typeIs(beat, "number")) {
			const { beat: before } = findings;
			this.beatsSeen += 1;
			this.death = undefined;
			this.failure = undefined;
			this.findings = {
				beat:
					before?.number === beat
						? { ...before, last: at }
						: { number: beat, first: seenAt, last: seenAt, isNew: before !== undefined },
			};
			return;
		}
		const own = beat === "failed" ? "doubtful" : this.checkRead();
		// Reads may lag a moment behind this server's own beat, again and again. One such look is left out.
		this.isSkipped = own === "behind" && !this.isSkipped;
		if (this.isSkipped) return;
		// A read that fails, or a copy of the map that stays old, proves nothing: everything begins anew.
		if (own !== "current") return this.doubt();
		const { death } = this;
		if (findings.gone === undefined) this.emptyLooks = [];
		if (this.emptyLooks.push(seenAt) > MOST_LOOKS) this.emptyLooks.shift();
		if (death !== undefined) {
			if (death.tails === undefined && !this.isProbing && !presence.canJudge()) this.doubt();
			else this.death = { ...death, at, lag: presence.pace.lag() };
			return;
		}
		const { gone } = findings;
		if (gone === undefined) return this.begin(seenAt);
		this.death = this.judge(at, gone);
	}

	/** Whether a read that has found no beat is current. Yields. */
	private checkRead(): "current" | "behind" | "doubtful" {
		const { presence, isProbing: wasProbing } = this;
		this.isProbing = presence.isShutOut();
		// The two proofs need different silences.
		if (this.isProbing !== wasProbing && this.findings.gone !== undefined) return "doubtful";
		if (!this.isProbing) return presence.readItself();
		return presence.probe(this.jobId) && presence.isShutOut() ? "current" : "doubtful";
	}

	/** The beat is gone. If the entry is there, the beat has expired, and was not lost. */
	private begin(at: number): void {
		const { epoch } = this.presence;
		const entry = this.readEntry();
		if (entry === "failed") return this.doubt();
		this.findings = { ...this.findings, gone: { at, entry, epoch } };
		// Another server has proved already that this one stopped.
		if (entry !== "none" && entry.X !== undefined) this.death = this.proved(entry, at, at);
	}

	private judge(at: number, { at: since, entry, epoch }: NonNullable<Findings["gone"]>): Death | undefined {
		const { presence, peers } = this;
		const { beat } = this.findings;
		const silent = at - since;
		// Nothing tells a server without a beat that the map was lost. So it outwaits the flags of a holder that lives.
		if (this.isProbing && silent < presence.silenceSeconds()) return undefined;
		if (entry === "none") {
			// MemoryStore may have lost the map. Any other server can judge only if it would have noticed that.
			const canJudge = this.isProbing || (presence.canJudge() && presence.epoch === epoch);
			return canJudge && silent >= presence.silenceSeconds() ? this.proved(entry, since, at) : undefined;
		}
		const hasMissed = silent >= this.missedSeconds() || this.hasStalled();
		if (silent < PROOF.withdrawn || !hasMissed) return undefined;
		const closed = peers.closeEntry(this.jobId, entry);
		// That server's last write may have landed only now: look for one more second.
		if (closed === undefined) this.findings = { beat };
		return closed !== undefined ? this.proved(closed, since, at) : undefined;
	}

	/** The last step of a proof: no late generation may land in the spill either. */
	private proved(entry: Generation | "none", since: number, at: number): Death | undefined {
		const closed = this.peers.closeSpill(this.jobId, entry);
		this.failure = closed.success ? undefined : closed.error;
		if (!closed.success) return undefined;
		const { entry: tails, spill, gap } = closed.value;
		return { tails, spill, gap, since, at, lag: this.presence.pace.lag() };
	}
}
