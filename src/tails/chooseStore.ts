import { MOMENT_SECONDS } from "../util/timing";
import { MAX_SPILL_BYTES, STEADY_SPILL_BYTES } from "./budget";

/** Seconds before a failed write of the spill log is tried again. */
export const RETRY_SECONDS = 1;

/** The two places to which the write-ahead log is written: `primary` is MemoryStore, and `spill` is a DataStore. */
export type LogStore = "primary" | "spill";

/** The input of {@link chooseStore}. */
export interface StoreFacts {
	/** The size of the log generation in bytes. `room` is the most that MemoryStore may take. */
	readonly bytes: number;
	readonly room: number;
	/** True if MemoryStore has failed recently, and the log may be written to the DataStore instead (rule T5.8). */
	readonly isFailingOver: boolean;
	/** True if the spill log is not open yet, or a write of it has failed recently. */
	readonly isSpillDown: boolean;
	/** True if the last heartbeat succeeded. */
	readonly isBeating: boolean;
}

/**
 * Returns the store to which the log is written first: MemoryStore, unless the log is too large for it or it is failing
 * (rules T1.5 and T5.8). Pure.
 */
export function chooseStore({ bytes, room, isFailingOver, isSpillDown, isBeating }: StoreFacts): LogStore {
	if (bytes > room) return "spill";
	// If both stores have failed recently but heartbeats work again, MemoryStore is more likely to succeed.
	return isFailingOver && !(isSpillDown && isBeating) ? "spill" : "primary";
}

/** The input of {@link planSpill}. */
export interface SpillFacts {
	readonly bytes: number;
	/**
	 * How many of the log's bytes belong to migrated profiles, and will be gone once their running first save succeeds.
	 */
	readonly migratingBytes: number;
	readonly players: number;
	/**
	 * False if heartbeats fail and this server may not use the spill log without first saying so in MemoryStore (rule
	 * T5.4).
	 */
	readonly isAllowed: boolean;
	readonly isFailingOver: boolean;
	/** True if a save waits for this log generation, or if the save that was meant to replace it is overdue. */
	readonly isUrgent: boolean;
	/** The number of failed log generations in a row. */
	readonly failures: number;
	/** False once the log has been behind for 10 s. */
	readonly isCovered: boolean;
	/** True if only one profile has changed, so that saving it could replace this log generation. */
	readonly canSaveDirectly: boolean;
	/** Seconds until each of the limits of `WriteBudget` allows the write. */
	readonly delays: { readonly failover: number; readonly lone: number; readonly spill: number };
}

/** What to do with a log generation that is meant for the spill log. */
export type SpillPlan =
	| { readonly kind: "write" }
	| { readonly kind: "saveDirectly" }
	| {
			readonly kind: "postponed";
			readonly seconds: number;
			/**
			 * If true, waiting saves do not schedule an earlier log write, since the budget would not allow that one
			 * either.
			 */
			readonly isAwaited?: boolean;
			/** True if the players' unsaved changes are too large for the spill log to be written every 3 s. */
			readonly isTooLarge?: boolean;
	  }
	| { readonly kind: "failed"; readonly cause: "heartbeat" | "size" };

/**
 * Decides whether a write of the spill log goes ahead, waits, or is replaced by a save, to stay within the DataStore
 * quotas. This affects only cost and the age of the log. Pure.
 */
export function planSpill(facts: SpillFacts): SpillPlan {
	const { bytes, delays, isUrgent } = facts;
	if (!facts.isAllowed) return { kind: "failed", cause: "heartbeat" };
	if (!isUrgent && facts.isFailingOver) {
		// Only the first retry of a failed log write skips the rate limit, since the failures may come from the write
		// quota itself.
		if (facts.failures !== 1 && delays.failover > MOMENT_SECONDS)
			return { kind: "postponed", seconds: delays.failover };
	} else if (!isUrgent && facts.players === 1) {
		if (delays.lone > MOMENT_SECONDS) return { kind: "postponed", seconds: delays.lone };
		if (facts.canSaveDirectly) return { kind: "saveDirectly" };
	}
	if (bytes > MAX_SPILL_BYTES) {
		const fitsSoon = facts.isCovered && bytes - facts.migratingBytes <= MAX_SPILL_BYTES;
		return fitsSoon
			? { kind: "postponed", seconds: RETRY_SECONDS, isAwaited: true }
			: { kind: "failed", cause: "size" };
	}
	if (delays.spill <= MOMENT_SECONDS) return { kind: "write" };
	return { kind: "postponed", seconds: delays.spill, isAwaited: true, isTooLarge: bytes > STEADY_SPILL_BYTES };
}
