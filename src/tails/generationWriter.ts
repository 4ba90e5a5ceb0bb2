import { Store } from "../backend/store";
import { Platform } from "../platform/platform";
import { TAILS } from "../util/timing";
import { MAX_SPILL_BYTES, roomFor, WriteBudget } from "./budget";
import { chooseStore, LogStore, planSpill, SpillPlan } from "./chooseStore";
import { Coverage, Failure } from "./coverage";
import { PrimaryContext, PrimaryLog, TailStore } from "./primaryLog";
import { PLAIN_FORM, SPILL_FORM } from "./generation";
import { Batch, TailSlot, TailSlots } from "./slots";
import { OwnSpill } from "./spill";
import { DirectSave } from "./directSave";

/** Seconds after which a spill that is no longer used is emptied. */
const UNUSED_SECONDS = 60;

/** One run of `Tails.write`. */
export interface Round {
	readonly number: number;
	/** When it began, on the platform's clock. */
	readonly at: number;
	/** True if a heartbeat succeeded right before it. */
	readonly hasBeaten: boolean;
	/** True if a save waits for it. */
	readonly isAwaited: boolean;
}

/** The result of one round's generation. */
export type RoundOutcome =
	| { readonly kind: "unchanged" }
	| { readonly kind: "stored"; readonly store: LogStore; readonly G: number }
	| Extract<SpillPlan, { readonly kind: "postponed" }>
	/** The only changed profile is saved directly instead. */
	| { readonly kind: "replaced"; readonly slot: TailSlot }
	| ({ readonly kind: "failed" } & Failure);

/** What a {@link GenerationWriter} needs from its server. */
export interface WriterContext extends PrimaryContext {
	readonly jobId: string;
	readonly primaryLogs: TailStore;
	readonly spills: Store;
	/** Returns true if the last heartbeat succeeded. */
	readonly isBeating: () => boolean;
	/** Returns true if a driver of this server keeps its records outside DataStores. */
	readonly hasOtherBackend: () => boolean;
}

/**
 * Writes the collected tails of a server to the store that `chooseStore` picks, and refreshes the other store. `Tails`
 * calls it for one round at a time.
 *
 * Invariants: a generation goes whole to one store, and every write to either store has a higher number than the last (rule
 * T5.1). Before a generation goes to the spill, the primary log announces that, unless MemoryStore fails (rule T5.4).
 */
export class GenerationWriter {
	public readonly primary: PrimaryLog;
	public readonly spill: OwnSpill;
	public readonly budget: WriteBudget;
	/** False while no driver uses the log. There is no spill then, and the empty primary log only serves to prove a stop. */
	public isEnabled = false;
	/** The last generation that was acknowledged. */
	public confirmed: { readonly store: LogStore; readonly G: number } = { store: "primary", G: 0 };
	/** True if a later generation was sent, and may have been stored. */
	public isInDoubt = false;
	/** The last generation that was built, and the store that it was meant for. */
	public built: { readonly store: LogStore; readonly bytes: number; readonly players: number } = {
		store: "primary",
		bytes: 0,
		players: 1,
	};
	/** The number of the last write to either store. */
	private G = 0;
	private readonly avoidedUntil = { primary: -math.huge, spill: -math.huge };
	/** When the spill was last written. Infinite while it is known to hold no tails. */
	private spilledAt = math.huge;

	public constructor(
		private readonly platform: Platform,
		private readonly context: WriterContext,
		private readonly slots: TailSlots,
		private readonly coverage: Coverage,
		private readonly directSave: DirectSave,
		/** Called when a refresh has been stored, with the logged releases in it. */
		private readonly onRefreshed: () => void,
	) {
		this.budget = new WriteBudget(platform.clock);
		this.spill = new OwnSpill(context.spills, context.jobId);
		this.primary = new PrimaryLog(platform, context.primaryLogs, context.jobId, {
			beat: context.beat,
			onClosed: () => {
				this.spill.invalidate();
				// A sweep may have removed the last generation, so write it again.
				slots.isChanged = true;
				context.onClosed();
			},
		});
	}

	/** Returns true if generations may go to the spill while the primary log cannot be written (rule T5.4). */
	public canFailOver(): boolean {
		return this.isEnabled && (this.primary.announcesSpill || !this.context.hasOtherBackend());
	}

	/** Returns true if `round` avoids the primary log because MemoryStore has failed (rule T5.8). */
	public isFailingOver(round: Round): boolean {
		return this.canFailOver() && round.at < this.avoidedUntil.primary;
	}

	/** Makes the generations of the next 30 s prefer the other store. */
	public avoid(store: LogStore): void {
		this.avoidedUntil[store] = this.platform.clock() + TAILS.avoid;
	}

	/** Returns true if the last acknowledged generation is known to be the one that a crash would leave. */
	public isSettled(): boolean {
		return !this.isInDoubt && (this.confirmed.store === "spill" || this.primary.exists);
	}

	/** Writes the collected tails, unless the log has them already. Yields. */
	public write(round: Round): RoundOutcome {
		const { slots, primary } = this;
		const isOverdue = this.directSave.takeOverdue();
		const isSpillDown = !this.spill.isOpen() || round.at < this.avoidedUntil.spill;
		const players = slots.listed.isEmpty() ? 1 : slots.players();
		const room = roomFor(players, isSpillDown);
		const isPrimaryDue = this.confirmed.store === "primary" && primary.isDue(room);
		if (!slots.isChanged && !isPrimaryDue) return { kind: "unchanged" };
		slots.isChanged = false;
		const batch = slots.generation();
		const { bytes } = batch;
		const [isFailingOver, isBeating] = [this.isFailingOver(round), this.context.isBeating()];
		if (chooseStore({ bytes, room, isFailingOver, isSpillDown, isBeating }) === "primary") {
			this.built = { store: "primary", bytes, players };
			const outcome = this.writePrimary(batch, round);
			if (outcome.kind !== "failed" || primary.hasOlderCopy) return outcome;
			this.avoid("primary");
			// A full MemoryStore still accepts the refresh that announces the spill.
			if (isSpillDown || !(this.canFailOver() || primary.isFull())) return outcome;
		}
		this.built = { store: "spill", bytes, players };
		return this.holdBack(round, round.isAwaited || isOverdue) ?? this.writeSpill(batch, round);
	}

	/** Keeps the store up to date that did not get this round's generation (rule T5.5). Yields. */
	public refresh(round: Round, outcome: RoundOutcome): void {
		const { platform, slots, built, primary } = this;
		if (built.store === "spill") {
			const hasNewReleases = outcome.kind !== "postponed" && slots.adoptReleases();
			const isUnannounced = this.spilledAt < math.huge && !primary.announcesSpill;
			if (!hasNewReleases && !isUnannounced && !primary.isDue(roomFor(built.players, true))) return;
			this.coverage.watchRefresh(round.at);
			this.refreshPrimary();
		} else if (this.confirmed.store === "primary" && platform.clock() - this.spilledAt >= UNUSED_SECONDS) {
			// While the primary log is lost, the spill has the only copy of the earlier changes.
			if (!primary.exists) return;
			const [G, at] = [this.nextNumber(), platform.clock()];
			this.spilledAt = at;
			platform.task.spawn(() => {
				const put = this.spill.put({ G, A: 0, T: new Map() });
				if (put === "closed") primary.announcesSpill = false;
				if (put === "stored" && this.spilledAt === at) this.spilledAt = math.huge;
			});
		}
	}

	/** Removes this server's keys from both stores. Yields. Returns false if the primary log may remain. */
	public remove(): boolean {
		if (this.primary.hasOlderCopy || (this.G > 0 && !this.primary.remove())) return false;
		this.spill.remove();
		return true;
	}

	private writePrimary({ T, bytes }: Batch, round: Round): RoundOutcome {
		const { primary, slots } = this;
		const G = this.nextNumber();
		slots.adoptReleases();
		this.isInDoubt = true;
		const put = primary.put({ V: PLAIN_FORM, G, T }, bytes, round.hasBeaten);
		if (put === "lost") return { kind: "postponed", seconds: 0 };
		if (put === "failed") return { kind: "failed", cause: "entry", detail: primary.problem };
		slots.confirmReleases();
		return { kind: "stored", store: "primary", G };
	}

	/** Carries out `planSpill`. Returns the outcome of the round, or undefined if the generation goes to the spill now. */
	private holdBack(round: Round, isUrgent: boolean, maySaveDirectly = true): RoundOutcome | undefined {
		const { budget, slots, coverage } = this;
		const { bytes, players } = this.built;
		const only = players === 1 ? slots.listed.find((slot) => slot.isAhead() && slots.isAlone(slot)) : undefined;
		const isQuiet = !this.isInDoubt && this.primary.exists;
		const plan = planSpill({
			bytes,
			migratingBytes: bytes > MAX_SPILL_BYTES ? slots.migratingBytes() : 0,
			players,
			isAllowed: this.context.isBeating() || this.canFailOver(),
			isFailingOver: this.isFailingOver(round),
			isUrgent,
			failures: coverage.failures,
			isCovered: coverage.isCovered(),
			canSaveDirectly: maySaveDirectly && only !== undefined && isQuiet && this.directSave.isTrusted(),
			delays: {
				failover: budget.failoverDelay(players),
				lone: budget.loneDelay(),
				spill: budget.spillDelay(bytes),
			},
		});
		switch (plan.kind) {
			case "write":
				return undefined;
			case "saveDirectly":
				return budget.save(only!) ? { kind: "replaced", slot: only! } : this.holdBack(round, isUrgent, false);
			case "postponed":
				if (plan.isTooLarge === true) coverage.report("size", slots.describeSize(bytes));
				return plan;
			case "failed":
				return plan.cause === "size" ? { ...plan, detail: slots.describeSize(bytes) } : plan;
		}
	}

	private writeSpill({ T, bytes }: Batch, round: Round): RoundOutcome {
		const { primary, spill } = this;
		// A logged release usually follows its generation. But a player who changes servers must not wait for a failing spill.
		const hasNewReleases = this.coverage.failures > 0 && this.slots.adoptReleases();
		// In a failover the announcement follows the generation, so that a hanging MemoryStore cannot delay the generation.
		if (hasNewReleases || !(primary.announcesSpill || this.isFailingOver(round))) this.refreshPrimary();
		if (!primary.announcesSpill && !this.canFailOver())
			return { kind: "failed", cause: "entry", detail: primary.problem };
		// From now on the primary log must outlive the spill, and only form 2 does (see `lifeOf`).
		primary.useSpillForm();
		const G = this.nextNumber();
		this.budget.spill(bytes);
		this.spilledAt = this.platform.clock();
		this.isInDoubt = true;
		const put = spill.put({ G, T });
		if (put === "stored") return { kind: "stored", store: "spill", G };
		// Whoever closed the spill may have closed the primary log too, or replaced it with a stub in form 1.
		if (put === "closed") primary.announcesSpill = false;
		else this.avoid("spill");
		// In a failover, only the spill can show that other servers have taken this one for dead (rule T4.5).
		if (put === "closed" && this.isFailingOver(round)) this.context.onClosed();
		return { kind: "failed", cause: "spill", detail: spill.problem };
	}

	/** Rewrites the primary log with the logged releases. It keeps the last acknowledged generation, if it holds that. */
	private refreshPrimary(): void {
		if (!this.context.isBeating()) return;
		const { slots, confirmed } = this;
		const repeats = confirmed.store === "primary";
		const { T, bytes } = slots.refresh(repeats);
		const put = this.primary.put(
			{ V: SPILL_FORM, G: this.nextNumber(), A: repeats ? confirmed.G : 0, T },
			bytes,
			false,
		);
		if (put === "failed") this.avoid("primary");
		if (put !== "stored") return;
		slots.confirmReleases();
		this.onRefreshed();
	}

	private nextNumber(): number {
		this.G += 1;
		return this.G;
	}
}
