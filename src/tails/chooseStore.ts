import { MOMENT_SECONDS } from "../util/timing";
import { MAX_SPILL_BYTES, STEADY_SPILL_BYTES } from "./budget";

/** Seconds before a generation is tried again that the spill did not take. */
export const RETRY_SECONDS = 1;

/** The two places for a generation: the primary log in MemoryStore, and the spill in a DataStore. */
export type LogStore = "primary" | "spill";

/** The input of {@link chooseStore}. */
export interface StoreFacts {
	/** The size of the generation, and the most that the primary log may take, in bytes. */
	readonly bytes: number;
	readonly room: number;
	/** True if MemoryStore has failed recently, and generations may go to the spill instead (rule T5.8). */
	readonly isFailingOver: boolean;
	/** True if the spill is not open or has failed recently. */
	readonly isSpillDown: boolean;
	/** True if the last heartbeat succeeded. */
	readonly isBeating: boolean;
}

/** Returns the store in which a generation is tried first (rules T1.5 and T5.8). Pure. */
export function chooseStore({ bytes, room, isFailingOver, isSpillDown, isBeating }: StoreFacts): LogStore {
	if (bytes > room) return "spill";
	// If both have failed recently, a heartbeat that works makes MemoryStore the better bet.
	return isFailingOver && !(isSpillDown && isBeating) ? "spill" : "primary";
}

/** The input of {@link planSpill}. */
export interface SpillFacts {
	readonly bytes: number;
	/** How many of those bytes are migrated profiles whose first save is under way. */
	readonly migratingBytes: number;
	readonly players: number;
	/** False if heartbeats fail and this server may not use the spill without announcing it (rule T5.4). */
	readonly isAllowed: boolean;
	readonly isFailingOver: boolean;
	/** True if a save waits for this generation, or it replaces a direct save that is overdue. */
	readonly isUrgent: boolean;
	/** The number of failed generations in a row. */
	readonly failures: number;
	/** False once the log has been behind for 10 s. */
	readonly isCovered: boolean;
	/** True if a save of the only changed profile could replace this generation. */
	readonly canSaveDirectly: boolean;
	/** Seconds until each of the limits of `WriteBudget` allows the write. */
	readonly delays: { readonly failover: number; readonly lone: number; readonly spill: number };
}

/** What to do with a generation that is meant for the spill. */
export type SpillPlan =
	| { readonly kind: "write" }
	| { readonly kind: "saveDirectly" }
	| {
			readonly kind: "postponed";
			readonly seconds: number;
			/** Counts the next round as requested, so that waiting saves schedule no earlier one. It could not write either. */
			readonly isAwaited?: boolean;
			/** True if the players change more than the spill can take every 3 s. */
			readonly isTooLarge?: boolean;
	  }
	| { readonly kind: "failed"; readonly cause: "heartbeat" | "size" };

/** Keeps the writes of the spill within the DataStore quotas. This affects only cost and the age of the log. Pure. */
export function planSpill(facts: SpillFacts): SpillPlan {
	const { bytes, delays, isUrgent } = facts;
	if (!facts.isAllowed) return { kind: "failed", cause: "heartbeat" };
	if (!isUrgent && facts.isFailingOver) {
		// Only the first retry is exempt, since the failures may come from the write quota itself.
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
