import { Platform } from "../platform/platform";
import { ok } from "../result";
import { SWEEP } from "../util/timing";
import { logWarning } from "../util/warnings";
import { FoundTails, profilesIn, TailKey, TAILS_NAME } from "./generation";
import { PeerTails } from "./peerTails";
import { Roster } from "./roster";
import { closeSpill, isSpilling } from "./spill";

/** Servers that one sweep visits of each list, and the spills that it lists to choose them from. */
const MOST_SERVERS = 20;
const PAGE_SIZE = 100;
/** The shortest prefix to list by in a large fleet, whose servers must not all visit the same ones, and the longest. */
const LARGE_DIGITS = 2;
const MOST_DIGITS = 6;
/** Tails that are left stay hidden from other sweeps for this share of their time since the grace, up to so many seconds. */
const REVISIT = { share: 0.05, most: 3600 };
/** A proof reads MemoryStore four times a second. Resting so many times as long leaves the quota to joins and the game. */
const REST_FACTOR = 5;

/** Frees a key from the lock of stopped server `jobId`, with its tail. Yields. Returns whether that is done. */
export type Finisher = (key: string, jobId: string, tails: FoundTails, isWanted?: boolean) => boolean;

interface Visit {
	readonly jobId: string;
	/** Whether other sweeps may have found it on the roster too. */
	readonly needsClaim: boolean;
}

/** What a sweep needs of its server. The functions yield. */
export interface SweepContext {
	readonly jobId: string;
	/** A sweep begins. */
	readonly onSweep: () => void;
	/** Whether one read finds no heartbeat of a server. */
	readonly isSilent: (jobId: string) => boolean;
	/** The closed tails of a server that has provably stopped; undefined without a proof. */
	readonly prove: (jobId: string) => FoundTails | undefined;
}

/**
 * Clears away crashed servers, also if none of their players returns. The roster names them. Those of older releases are
 * not on it, and are found among the keys of the spills. Any sweep may stop at any step, and another begin again.
 */
export class Sweep {
	/** By the name of each driver of this server, attached or not. */
	public readonly finishers = new Map<string, Finisher>();
	private state: "new" | "running" | "stopped" = "new";
	/** How many hex digits a prefix needs for its keys to fit one page. Removed keys fill pages too, for 30 days. */
	private digits = 0;
	/** The servers for which a visit is planned or under way. */
	private readonly planned = new Set<string>();
	/** Those whose visit is due, in order. The first one's is under way. */
	private readonly due = new Array<Visit>();
	/** Those whose drivers this server lacks. Its claims would hide them from the servers that have them. */
	private readonly foreign = new Set<string>();
	private proofSeconds = 0;

	public constructor(
		private readonly platform: Platform,
		private readonly peers: PeerTails,
		private readonly roster: Roster,
		private readonly context: SweepContext,
	) {}

	/** Sweeps from now on. Does not yield; calling it again does nothing. */
	public start(): void {
		if (this.state !== "new") return;
		this.state = "running";
		this.roster.start();
		this.sweepIn(SWEEP.first * this.platform.random());
	}

	public stop(): void {
		this.state = "stopped";
		this.roster.stop();
	}

	/** Visits a server that may have stopped, in so many seconds. Does not yield. */
	public plan(jobId: string, seconds = SWEEP.first * this.platform.random(), needsClaim = false): void {
		if (this.state !== "running" || this.planned.has(jobId)) return;
		this.planned.add(jobId);
		this.platform.task.delay(seconds, () => {
			if (this.due.push({ jobId, needsClaim }) === 1) this.visitDue();
		});
	}

	/** Has the next sweep of any server visit a stopped one. Does not yield. */
	public call(jobId: string): void {
		this.platform.task.spawn(() => this.roster.show(jobId));
	}

	/** One at a time: after a mass crash, proofs side by side would get MemoryStore to throttle them all. Yields. */
	private visitDue(): void {
		const { due, platform } = this;
		while (!due.isEmpty() && this.state === "running") {
			const [{ jobId, needsClaim }] = due;
			this.proofSeconds = 0;
			const [fine, again] = pcall(() =>
				!needsClaim || this.roster.claim(jobId) ? this.visit(jobId) : undefined,
			);
			this.planned.delete(jobId);
			if (!fine)
				logWarning(
					platform,
					"background_error",
					`Baton: the sweep of server ${jobId} threw, and is tried again later: ${again}`,
				);
			// All servers that took in its players come back, and the first one does the work.
			else if (again !== undefined) this.plan(jobId, again + 1 + SWEEP.first * platform.random());
			platform.task.wait(1 + this.proofSeconds * REST_FACTOR);
			due.shift();
		}
	}

	private sweepIn(seconds: number): void {
		const { task: taskLibrary, random } = this.platform;
		taskLibrary.delay(seconds, () => {
			if (this.state !== "running") return;
			this.sweepIn(SWEEP.period + SWEEP.first * (random() - 0.5));
			const { overdue, isLarge } = this.roster.look();
			this.planSome(overdue, true);
			if (isLarge) this.digits = math.max(this.digits, LARGE_DIGITS);
			this.planSome(this.list(), false);
			if (this.state === "running") this.context.onSweep();
		});
	}

	/** Plans visits to a random choice of these servers. */
	private planSome(jobIds: ReadonlyArray<string>, needsClaim: boolean): void {
		const others = jobIds.filter((jobId) => jobId !== this.context.jobId && !this.foreign.has(jobId));
		for (let place = 0; place < MOST_SERVERS && !others.isEmpty(); place++) {
			const index = math.floor(this.platform.random() * others.size());
			this.plan(others.unorderedRemove(index) ?? others.pop()!, 0, needsClaim);
		}
	}

	private passOver(jobId: string): void {
		this.foreign.add(jobId);
		this.platform.task.delay(REVISIT.most, () => this.foreign.delete(jobId));
	}

	/** One page of spills, by a random prefix that is about as long as whole pages need. Yields. */
	private list(): Array<string> {
		const { platform, peers } = this;
		if (this.state !== "running") return [];
		const prefix = string.format("%06x", math.floor(platform.random() * 0xffffff)).sub(1, this.digits);
		const pages = peers.spills.within("the list of keys", prefix, "caller", () =>
			ok(platform.dataStores.GetDataStore(TAILS_NAME).ListKeysAsync(prefix, PAGE_SIZE, "", true)),
		);
		if (!pages.success) return [];
		this.digits = math.clamp(this.digits + (pages.value.IsFinished ? -1 : 1), 0, MOST_DIGITS);
		return pages.value.GetCurrentPage().map(({ KeyName }) => KeyName);
	}

	/** Takes a server as far towards its removal as is safe now. Yields. Returns in how many seconds the rest is due. */
	private visit(jobId: string): number | undefined {
		const { context, peers, roster } = this;
		const isSilent = (): boolean => this.state === "running" && context.isSilent(jobId);
		// A server that has only lost MemoryStore keeps its log in the spill, and each closing would cost it a generation.
		if (!isSilent() || isSpilling(peers.spills, jobId)) return undefined;
		const began = this.platform.clock();
		const proved = context.prove(jobId);
		this.proofSeconds = math.max(1, this.platform.clock() - began);
		if (proved === undefined) return undefined;
		const closed = closeSpill(peers.spills, jobId, context.jobId, !profilesIn(proved).isEmpty());
		if (!closed.success) return undefined;
		if (closed.value === undefined) {
			roster.remove(jobId);
			return undefined;
		}
		const { age, value: spill } = closed.value;
		// The proof of a server on another backend leaves an unannounced spill out, and this sweep would then delete it.
		const tails: FoundTails = { ...proved, spill };
		/** Returns the names of those that are left; undefined if the server is back. */
		const finishAll = (profiles: ReadonlyArray<TailKey>, isWanted: boolean): Array<string> | undefined => {
			const left = new Array<string>();
			for (const { driver, key } of profiles) {
				const finish = this.finishers.get(driver);
				if (finish !== undefined && !isSilent()) return undefined;
				if (finish?.(key, jobId, tails, isWanted) !== true) left.push(`"${key}" in store "${driver}"`);
			}
			return left;
		};
		if (age < SWEEP.grace) {
			const wanted = spill.W?.map(([driver, key]) => ({ driver, key })) ?? [];
			const isUrgent = finishAll(wanted, true)?.isEmpty() === false;
			if (isUrgent) roster.show(jobId);
			else roster.setDue(jobId, SWEEP.grace - age + SWEEP.first);
			return SWEEP.grace - age;
		}
		const left = finishAll(profilesIn(tails), false);
		if (left === undefined || !isSilent()) return undefined;
		if (!left.isEmpty() && age < SWEEP.abandon) {
			if (tails.entry !== undefined) peers.renew(jobId, tails.entry);
			roster.show(jobId, math.min((age - SWEEP.grace) * REVISIT.share, REVISIT.most));
			if (profilesIn(tails).every(({ driver }) => !this.finishers.has(driver))) this.passOver(jobId);
			return undefined;
		}
		if (tails.entry !== undefined && !peers.retire(jobId, tails.entry)) return undefined;
		if (!left.isEmpty()) {
			logWarning(
				this.platform,
				"recovery_expired",
				`Baton: what crashed server ${jobId} had not saved of ${left.join(", ")} is given up: ` +
					`for 30 days no server could load these records`,
			);
		}
		// Once the spill is gone, whoever takes one of its locks cannot tell that anything is missing.
		if (tails.gap !== undefined)
			logWarning(
				this.platform,
				"log_missing",
				`Baton: what crashed server ${jobId} had not saved may be lost: ${tails.gap}`,
			);
		// One try: a retry in the background could hit a spill that its living holder has opened again.
		const removed = peers.spills.within("the removal", jobId, "caller", () => peers.spills.backend.remove!(jobId));
		if (removed.success) roster.remove(jobId);
		return undefined;
	}
}
