import { Store } from "../backend/store";
import { Platform } from "../platform/platform";
import { Changes } from "../util/changes";
import { frameShare } from "../util/frameShare";
import { Metric } from "../util/metrics";
import { Signal } from "../util/signal";
import { HEARTBEAT, MOMENT_SECONDS, TAILS } from "../util/timing";
import { MOST_SPILL_BYTES, roomFor, STEADY_SPILL_BYTES, WriteBudget } from "./budget";
import { Coverage, GapCause } from "./coverage";
import { EntryContext, OwnEntry, TailStore } from "./entry";
import { PLAIN_FORM, SPILL_FORM } from "./generation";
import { Roster } from "./roster";
import { Batch, TailSlot, TailSlots } from "./slots";
import { OwnSpill } from "./spill";
import { StandIn } from "./standIn";

/** After so many unanswered generations in a row, no place holds up a save. */
const MOST_FAILURES = 2;
/** Seconds between the generations that saves ask for: a generation costs more with each player. */
const PAUSE_A_PLAYER = 0.001;
const MOST_PAUSE_SECONDS = 0.5;
/** Seconds by which a round may come later, so that its work is spread over frames. */
const PREPARE_SECONDS = 0.15;
/** Seconds after which a generation that the spill did not take is made again, once. */
const RETRY_SECONDS = 1;
/** Seconds after which a spill that is no longer used is emptied. */
const UNUSED_SECONDS = 60;

type Place = "entry" | "spill";

/** How the generation of one round ended. */
type Outcome =
	| { readonly kind: "unchanged" }
	| { readonly kind: "stored"; readonly place: Place; readonly G: number }
	/** It is made anew in so many seconds. */
	| { readonly kind: "postponed"; readonly seconds: number }
	/** The only profile that has changed is saved in its stead. */
	| { readonly kind: "replaced"; readonly slot: TailSlot }
	| { readonly kind: "failed"; readonly cause: GapCause; readonly detail?: string };

/** What {@link Tails} needs of its server. */
export interface TailsContext extends EntryContext {
	readonly jobId: string;
	readonly entries: TailStore;
	readonly spills: Store;
	readonly roster: Roster;
	/** As `Pace.lag` of MemoryStore. */
	readonly lag: () => number;
	/** Whether the last heartbeat was answered. */
	readonly isBeating: () => boolean;
	/** As `Presence.isWithdrawing`. */
	readonly isWithdrawing: () => boolean;
	/** Whether `PeerTails.otherBackends` has any. */
	readonly hasOtherBackend: () => boolean;
	/** The tails are about to be collected. Does not yield. */
	readonly onCollect: () => void;
	readonly metric: Metric;
}

/**
 * The write-ahead log of a server. Each round writes one generation, the unsaved changes of all profiles at one instant,
 * whole to one place: the entry if it fits and MemoryStore works, else the spill. A record gets data only as an answered
 * generation has them, so that all players of a crashed server come back at one instant.
 */
export class Tails {
	/** Fires right before each generation is collected: the last moment for changes that it is to have. */
	public readonly onCollect: Signal<[]>;
	/** The stores whose changes are known only after a scan. */
	public readonly scanned: Set<string> = new Set();
	private readonly slots: TailSlots;
	private readonly entry: OwnEntry;
	private readonly spill: OwnSpill;
	private readonly budget: WriteBudget;
	private readonly coverage: Coverage;
	private readonly standIn: StandIn;
	private readonly changes: Changes;

	/** A round writes its generation, during which no save starts, and then a note if one is due. */
	private phase: "idle" | "preparing" | "generation" | "note" = "idle";
	private round = { number: 0, at: -math.huge, hasBeaten: false, isAwaited: false };
	private next = { at: math.huge, isAwaited: false };
	/** The sequence number of the last write to either place. */
	private G = 0;
	/** The last answered generation, and the last round whose tails it holds. */
	private confirmed: { readonly place: Place; readonly G: number } = { place: "entry", G: 0 };
	private confirmedRound = 0;
	/** When the last round began that has kept all play, and the last failure since. */
	private covered: { readonly at: number; failure?: { readonly cause: GapCause; readonly detail?: string } };
	/** Whether a later generation was sent, and may have landed. */
	private isInDoubt = false;
	private failures = 0;
	/** The size of the last generation that was made, and where it was to go. */
	private made: { readonly place: Place; readonly bytes: number; readonly players: number } = {
		place: "entry",
		bytes: 0,
		players: 1,
	};
	private readonly avoidedUntil = { entry: -math.huge, spill: -math.huge };
	/** When the spill was last written; infinite while it is known to hold no tails. */
	private spilledAt = math.huge;
	/** The bytes that each marked tail has been promised in the entry. */
	private readonly markBytes = new Map<TailSlot, number>();
	private isEnabled = false;
	/** How many drivers are closing. */
	private hurried = 0;
	private isStopped = false;

	public constructor(
		private readonly platform: Platform,
		private readonly context: TailsContext,
	) {
		this.onCollect = new Signal(platform.task);
		this.changes = new Changes(platform);
		this.covered = { at: platform.clock() };
		this.slots = new TailSlots(platform);
		this.budget = new WriteBudget(platform.clock);
		this.coverage = new Coverage(platform, context.metric);
		this.standIn = new StandIn(platform, this.coverage, () => this.write(false));
		this.spill = new OwnSpill(context.spills, context.jobId);
		this.entry = new OwnEntry(platform, context.entries, context.jobId, {
			beat: context.beat,
			onClosed: () => {
				this.spill.invalidate();
				// A sweep may have removed the last generation.
				this.slots.isChanged = true;
				context.onClosed();
			},
		});
	}

	/** A driver keeps tails. Until then there is no spill, and the empty entry only serves to prove a stop. */
	public enable(usesHttp = false): void {
		this.budget.usesHttp ||= usesHttp;
		this.isEnabled = true;
	}

	/** A session's tail may have changed. `hasNewData`: its data have. Does not yield. */
	public touch(slot: TailSlot, hasNewData: boolean): void {
		this.slots.touch(slot, hasNewData);
	}

	/** A session has ended, and its slot is not used again. Does not yield. */
	public leave(slot: TailSlot): void {
		this.slots.remove(slot);
		this.standIn.forget(slot);
		this.markBytes.delete(slot);
	}

	/** Runs one round, or has one follow the round under way. `hasBeaten`: a heartbeat was answered just now. Yields. */
	public write(hasBeaten: boolean): void {
		if (this.isStopped) return;
		if (this.phase !== "idle") {
			this.next.at = -math.huge;
			return;
		}
		if (!this.prepare()) return;
		const now = this.platform.clock();
		this.round = { number: this.round.number + 1, at: now, hasBeaten, isAwaited: this.next.isAwaited };
		this.next = { at: math.huge, isAwaited: false };
		if (this.isEnabled && !this.entry.hasRival) this.spill.keepOpen();
		if (this.isEnabled) this.reportIfLasting();
		this.phase = "generation";
		const [fine, result] = pcall(() => this.writeGeneration());
		const outcome: Outcome = fine ? result : { kind: "failed", cause: "error", detail: tostring(result) };
		this.phase = "note";
		this.conclude(outcome);
		const [isNoted, problem] = pcall(() => this.writeNotes(outcome));
		if (!isNoted) this.coverage.report("error", tostring(problem));
		this.phase = "idle";
		if (this.next.at === -math.huge) this.arm(0);
		this.changes.tell();
	}

	/**
	 * Call it before data go to the data store. Yields while a generation is under way or in doubt. With `needsNew` it
	 * yields until an answered generation has the data of now: those of `slot`, or without one those of all. Returns false
	 * if it gave up: after 1.2 s, 5 s for the spill, longer while the place is slow, and at once while generations fail.
	 */
	public writeAhead(needsNew: boolean, slot?: TailSlot): boolean {
		// A generation that is too large leaves nothing in doubt, and the save that is to mend it must not take an older one.
		if (this.failures >= MOST_FAILURES) return false;
		const { clock } = this.platform;
		const began = clock();
		const wanted = needsNew ? this.round.number + 1 : 0;
		let hold = TAILS.hold.entry;
		while (!(this.isSettled() && (this.confirmedRound >= wanted || this.isCurrent(slot)))) {
			if (this.isStopped || this.failures >= MOST_FAILURES) return false;
			// A lock must drop `Presence` before the heartbeat expires, so its save cannot wait long for the spill.
			if (this.context.isWithdrawing()) hold = TAILS.hold.entry;
			// The generation under way, and then the next.
			else if (this.made.place === "spill")
				hold = math.max(TAILS.hold.spill, this.hurried > 0 ? 0 : 2 * this.spill.putSeconds());
			else hold = math.max(hold, math.min(TAILS.hold.entry + 2.5 * this.context.lag(), TAILS.hold.spill));
			const left = began + hold - clock();
			if (left <= 0) {
				this.coverage.report(
					"slow",
					`the ${this.made.place} did not take them within ${math.round(hold * 10) / 10} s`,
				);
				return false;
			}
			if (this.phase !== "generation") this.request();
			this.changes.wait(left);
		}
		return true;
	}

	/** Yields as {@link writeAhead}, until an answered generation has the stable data of all profiles. */
	public writeAllAhead(): void {
		if (this.slots.listed.some((slot) => slot.isAhead())) this.writeAhead(true);
	}

	/**
	 * Whether a profile's current data and the last generation's other tails make one instant: the profile has not changed
	 * since, or no other has. Does not yield.
	 */
	public isCurrent(slot: TailSlot | undefined): boolean {
		if (slot === undefined) return false;
		// A scanned store is saved right after a scan. For any other, nobody knows what the next scan will find.
		const knowsAll = this.scanned.isEmpty() || this.scanned.has(slot.driver);
		return !slot.isAhead() || (knowsAll && this.slots.isAlone(slot));
	}

	/** Whether a profile of a store that is not scanned has changed since the last answered generation. Does not yield. */
	public hasUnscannedAhead(): boolean {
		return this.slots.listed.some((slot) => slot.isAhead() && !this.scanned.has(slot.driver));
	}

	/** Whether a crash would cost this profile only seconds of play. Does not yield. */
	public covers(slot: TailSlot): boolean {
		// Servers of 0.4.0 and earlier read the spill only once the entry announces it.
		const isReadable = this.confirmed.place === "entry" || this.entry.announcesSpill;
		return !slot.isListed || (isReadable && this.coverage.isCovered());
	}

	/** Changes that a commit has held back are stable now, and must not wait for the next heartbeat. Does not yield. */
	public catchUp(): void {
		if (this.context.isBeating() || this.canFailOver()) this.request();
	}

	/**
	 * A record accepts writes again, so an outage has ended. That record may now be ahead of the others, so a failing log is
	 * retried at once. Does not yield.
	 */
	public retryAfterOutage(): void {
		if (this.failures < MOST_FAILURES) return;
		this.budget.refund(this.made.bytes);
		this.next.isAwaited = true;
		this.schedule(0);
	}

	/** Generations go on without the changes that wait for a slow commit. `detail` names a participant. Does not yield. */
	public reportSlowCommit(detail: string): void {
		this.coverage.report("trade", detail);
	}

	/** Whether the last write of the entry failed. Does not yield. */
	public isFailing(): boolean {
		return this.entry.problem !== undefined && !this.entry.hasRival;
	}

	/** Sets bytes of the entry aside for a marked tail. Returns false if a note could not hold it. Does not yield. */
	public reserveMark(slot: TailSlot, bytes: number): boolean {
		const { slots, markBytes } = this;
		if (this.entry.hasRival) return false;
		markBytes.set(slot, bytes);
		if (slots.noteBytes(this.confirmed.place === "entry", markBytes) <= roomFor(slots.players(), true)) return true;
		markBytes.delete(slot);
		return false;
	}

	/** Yields until the entry has the mark of a profile, 5 s at most. Returns whether it has. */
	public writeMark(slot: TailSlot): boolean {
		const deadline = this.platform.clock() + TAILS.hold.spill;
		const wanted = this.round.number + 1;
		this.request();
		return this.changes.until(() => slot.isMarkStored && this.round.number >= wanted, deadline);
	}

	/** MemoryStore may have lost the entry, so the next round writes it. Does not yield. */
	public forget(): void {
		this.entry.exists = false;
	}

	/** A heartbeat has failed, so the next generations skip MemoryStore and go to the spill. Does not yield. */
	public skip(): void {
		this.avoid("entry");
		// Games alert on this metric, so it is reported even if the spill takes over.
		this.coverage.report("heartbeat");
		this.changes.tell();
		if (this.canFailOver()) this.platform.task.spawn(() => this.write(false));
		else this.coverage.fallBehind();
	}

	/** A driver closes, and its last saves need the time: until the result is called, none waits longer for a slow spill. */
	public hurry(): () => void {
		this.hurried += 1;
		this.changes.tell();
		return () => (this.hurried -= 1);
	}

	/** No round starts after this. Does not yield. */
	public stop(): void {
		this.isStopped = true;
		this.changes.tell();
	}

	/** Removes both places, once every record has its data. The roster goes last: sweeps find a server by it. Yields. */
	public remove(): void {
		this.changes.until(() => this.phase === "idle");
		if (this.entry.hasRival || (this.G > 0 && !this.entry.remove())) return;
		this.spill.remove();
		this.context.roster.checkOut();
	}

	/** A copy of an older release runs on this server, and cannot tell that this one keeps it out of the entry. Yields. */
	public stepAside(): void {
		if (this.entry.hasRival) return;
		this.entry.hasRival = true;
		this.changes.until(() => this.phase === "idle");
		if (this.entry.isOwn()) this.entry.remove();
	}

	/** Spreads a round's work over frames, before the instant that it collects. Yields. Returns whether it is still due. */
	private prepare(): boolean {
		const { clock } = this.platform;
		const [pause, deadline] = [frameShare(this.platform), clock() + PREPARE_SECONDS];
		this.phase = "preparing";
		this.slots.prepare(() => {
			pause();
			return clock() < deadline;
		});
		this.phase = "idle";
		if (this.isStopped) this.changes.tell();
		return !this.isStopped;
	}

	/** Whether the last answered generation is the one that a crash would leave. */
	private isSettled(): boolean {
		if (this.phase === "generation" || this.isInDoubt) return false;
		return this.confirmed.place === "spill" || this.entry.exists;
	}

	/** Whether generations may go to the spill while the entry cannot be written (rule T5.4). */
	private canFailOver(): boolean {
		return this.isEnabled && (this.entry.announcesSpill || !this.context.hasOtherBackend());
	}

	/** Whether this round avoids the entry because MemoryStore has failed (rule T5.8). */
	private isFailingOver(): boolean {
		return this.canFailOver() && this.round.at < this.avoidedUntil.entry;
	}

	private avoid(place: Place): void {
		this.avoidedUntil[place] = this.platform.clock() + TAILS.avoid;
	}

	/** Asks for a round on behalf of somebody who waits. All who ask until it starts share it. */
	private request(): void {
		const { platform, round } = this;
		if (this.next.isAwaited) return;
		this.next.isAwaited = true;
		const pause = math.min(MOST_PAUSE_SECONDS, platform.players.GetPlayers().size() * PAUSE_A_PLAYER);
		this.schedule(round.at + pause - platform.clock());
	}

	private schedule(seconds: number): void {
		if (this.platform.clock() + seconds < this.next.at) this.arm(seconds);
	}

	private arm(seconds: number): void {
		const { task: taskLibrary, clock } = this.platform;
		const planned = this.next;
		planned.at = clock() + seconds;
		const run = (): void => {
			if (this.next === planned) this.write(false);
		};
		// Never at once: the saves that the last generation has let go must start first.
		if (seconds > 0) taskLibrary.delay(seconds, run);
		else taskLibrary.defer(run);
	}

	private writeGeneration(): Outcome {
		const { slots, entry, round, avoidedUntil } = this;
		if (entry.hasRival) return { kind: "failed", cause: "copy", detail: "both write the same entry" };
		this.onCollect.fire();
		this.context.onCollect();
		slots.collect();
		const isOverdue = this.standIn.takeOverdue();
		const isSpillDown = !this.spill.isOpen() || round.at < avoidedUntil.spill;
		const players = slots.listed.isEmpty() ? 1 : slots.players();
		const room = roomFor(players, isSpillDown);
		const isEntryDue = this.confirmed.place === "entry" && entry.isDue(room);
		if (!slots.isChanged && !isEntryDue) return { kind: "unchanged" };
		slots.isChanged = false;
		const batch = slots.generation();
		const avoidsEntry = this.isFailingOver() && !(isSpillDown && this.context.isBeating());
		if (batch.bytes <= room && !avoidsEntry) {
			this.made = { place: "entry", bytes: batch.bytes, players };
			const outcome = this.writeEntry(batch);
			if (outcome.kind !== "failed" || entry.hasRival) return outcome;
			this.avoid("entry");
			// A full MemoryStore still accepts the note that announces the spill.
			if (isSpillDown || !(this.canFailOver() || entry.isFull())) return outcome;
		}
		this.made = { place: "spill", bytes: batch.bytes, players };
		return this.holdBack(batch.bytes, players, isOverdue) ?? this.writeSpill(batch);
	}

	private writeEntry({ T, bytes }: Batch): Outcome {
		const { entry, slots } = this;
		const G = this.nextNumber();
		slots.adoptMarks();
		this.isInDoubt = true;
		const put = entry.put({ V: PLAIN_FORM, G, T }, bytes, this.round.hasBeaten);
		if (put === "lost") return { kind: "postponed", seconds: 0 };
		if (put === "failed") return { kind: "failed", cause: "entry", detail: entry.problem };
		slots.confirmMarks();
		return { kind: "stored", place: "entry", G };
	}

	/** Why a generation does not go to the spill now; undefined if it does. `isOverdue`: it makes up for a save. */
	private holdBack(bytes: number, players: number, isOverdue: boolean): Outcome | undefined {
		const { budget, slots, standIn } = this;
		if (!this.context.isBeating() && !this.canFailOver()) return { kind: "failed", cause: "heartbeat" };
		const canWait = !isOverdue && !this.round.isAwaited;
		if (canWait && this.isFailingOver()) {
			// Only the first retry is exempt, since the failures may come from the write quota itself.
			const seconds = this.failures === 1 ? 0 : budget.failoverDelay(players);
			if (seconds > MOMENT_SECONDS) return { kind: "postponed", seconds };
		} else if (canWait && players === 1) {
			const seconds = budget.loneDelay();
			if (seconds > MOMENT_SECONDS) return { kind: "postponed", seconds };
			const only = slots.listed.find((slot) => slot.isAhead() && slots.isAlone(slot));
			const isSettled = !this.isInDoubt && this.entry.exists;
			if (only !== undefined && isSettled && standIn.isTrusted() && budget.save(only))
				return { kind: "replaced", slot: only };
		}
		if (
			bytes > MOST_SPILL_BYTES &&
			bytes - this.migratingBytes() <= MOST_SPILL_BYTES &&
			this.coverage.isCovered()
		) {
			this.next.isAwaited = true;
			return { kind: "postponed", seconds: RETRY_SECONDS };
		}
		if (bytes > MOST_SPILL_BYTES) return { kind: "failed", cause: "size", detail: this.sizeDetail() };
		const seconds = budget.spillDelay(bytes);
		if (seconds <= MOMENT_SECONDS) return undefined;
		if (bytes > STEADY_SPILL_BYTES) this.coverage.report("size", this.sizeDetail());
		// A round for those who wait could not go any sooner.
		this.next.isAwaited = true;
		return { kind: "postponed", seconds };
	}

	private writeSpill({ T, bytes }: Batch): Outcome {
		const { entry, spill, platform } = this;
		// Commonly a mark follows its generation. A player who changes servers must not wait for a spill that keeps failing.
		const hasNewMarks = this.failures > 0 && this.slots.adoptMarks();
		// In a failover the announcement follows the generation, so that a hanging MemoryStore cannot delay it.
		if (hasNewMarks || !(entry.announcesSpill || this.isFailingOver())) this.writeEntryNote();
		if (!entry.announcesSpill && !this.canFailOver())
			return { kind: "failed", cause: "entry", detail: entry.problem };
		// From now on the entry must outlive the spill, and only form 2 does (see `lifeOf`).
		entry.useSpillForm();
		const G = this.nextNumber();
		this.budget.spill(bytes);
		this.spilledAt = platform.clock();
		this.isInDoubt = true;
		const put = spill.put({ G, T });
		if (put === "stored") return { kind: "stored", place: "spill", G };
		// The entry may be closed as well, or be a stub in form 1.
		if (put === "closed") entry.announcesSpill = false;
		else this.avoid("spill");
		// In a failover, only the spill can show that others have taken this server for dead (rule T4.5).
		if (put === "closed" && this.isFailingOver()) this.context.onClosed();
		return { kind: "failed", cause: "spill", detail: spill.problem };
	}

	/** Takes note of an outcome, and lets the saves go that it allows or asks for. Does not yield. */
	private conclude(outcome: Outcome): void {
		const { slots, coverage, made } = this;
		if (outcome.kind === "stored") this.confirmed = outcome;
		if (outcome.kind === "stored" || outcome.kind === "unchanged") {
			this.confirmedRound = this.round.number;
			this.isInDoubt = false;
			this.failures = 0;
			slots.confirm();
			this.standIn.end();
		} else {
			slots.isChanged = true;
			if (outcome.kind === "replaced") this.standIn.watch(outcome.slot);
			coverage.fallBehind();
		}
		if (outcome.kind === "postponed") this.schedule(outcome.seconds);
		if (outcome.kind === "failed") {
			this.failures += 1;
			if (this.failures === 1 && made.place === "spill") this.schedule(RETRY_SECONDS);
			if (this.failures >= MOST_FAILURES && this.isEnabled) coverage.report(outcome.cause, outcome.detail);
			this.covered.failure = outcome;
		} else if (outcome.kind !== "postponed") this.covered = { at: this.round.at };
		this.changes.tell();
		const isTooLarge = outcome.kind === "failed" && outcome.cause === "size" && this.failures >= MOST_FAILURES;
		if (outcome.kind === "stored" || isTooLarge)
			this.budget.relieve(slots.listed, made.bytes, made.players, made.place === "spill" && this.isFailingOver());
	}

	/** A generation or a note may hang, and its failure would then warn too late. Does not yield. */
	private reportIfLasting(): void {
		const { platform, covered } = this;
		// After a freeze or a failed heartbeat, the round that ends the gap has its time.
		const at = math.max(covered.at + TAILS.lasting, this.round.at + HEARTBEAT.period);
		platform.task.delay(at - platform.clock(), () => {
			const isWriting = this.phase === "generation" || this.phase === "note";
			const isUntold = (isWriting || this.isInDoubt || this.failures > 0) && this.failures < MOST_FAILURES;
			if (this.covered !== covered || !isUntold || this.isStopped) return;
			const { cause, detail } = covered.failure ?? {
				cause: this.isInDoubt ? this.made.place : "entry",
				detail: "the write is not answered",
			};
			this.coverage.report(cause, detail);
		});
	}

	/** Keeps the place up that did not get this round's generation. */
	private writeNotes(outcome: Outcome): void {
		const { platform, slots, made } = this;
		if (this.isStopped || this.entry.hasRival) return;
		if (made.place === "spill") {
			const hasNewMarks = outcome.kind !== "postponed" && slots.adoptMarks();
			const isUnannounced = this.spilledAt < math.huge && !this.entry.announcesSpill;
			if (!hasNewMarks && !isUnannounced && !this.entry.isDue(roomFor(made.players, true))) return;
			// The next round, which would watch this generation's age, waits for the note.
			if (this.covered.at === this.round.at) this.reportIfLasting();
			this.writeEntryNote();
		} else if (this.confirmed.place === "entry" && platform.clock() - this.spilledAt >= UNUSED_SECONDS) {
			// While the entry is lost, the spill has the only copy of the earlier changes.
			if (!this.entry.exists) return;
			const [G, at] = [this.nextNumber(), platform.clock()];
			this.spilledAt = at;
			platform.task.spawn(() => {
				const put = this.spill.put({ G, A: 0, T: new Map() });
				if (put === "closed") this.entry.announcesSpill = false;
				if (put === "stored" && this.spilledAt === at) this.spilledAt = math.huge;
			});
		}
	}

	/** Writes the entry without a new generation: it keeps the last answered one, if it has that, and gets the marks. */
	private writeEntryNote(): void {
		if (!this.context.isBeating()) return;
		const { slots, confirmed } = this;
		const repeats = confirmed.place === "entry";
		const { T, bytes } = slots.note(repeats);
		const note = { V: SPILL_FORM, G: this.nextNumber(), A: repeats ? confirmed.G : 0, T };
		const put = this.entry.put(note, bytes, false);
		if (put === "failed") this.avoid("entry");
		if (put !== "stored") return;
		slots.confirmMarks();
		this.changes.tell();
	}

	private nextNumber(): number {
		this.G += 1;
		return this.G;
	}

	/** The bytes of the tails that hold all of their migrated data until a save under way is answered. */
	private migratingBytes(): number {
		let bytes = 0;
		for (const { collected, source } of this.slots.listed) {
			if (collected?.tail.M !== undefined && !source.canSave()) bytes += collected.bytes;
		}
		return bytes;
	}

	private sizeDetail(): string {
		const bytesOf = ({ collected }: TailSlot): number => collected?.bytes ?? 0;
		const largest = this.slots.listed.reduce((most, slot) => (bytesOf(slot) > bytesOf(most) ? slot : most));
		return `${this.made.bytes} bytes are unsaved, ${bytesOf(largest)} of them in "${largest.key}" of store "${largest.driver}"`;
	}
}
