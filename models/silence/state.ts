import type { State, Switches } from "../engine/model.ts";
import type { Switch } from "./switches.ts";

export type On = Switches<Switch>;

// All times are in ticks of half a second.

export const BEAT_TICKS = 6;
/** A heartbeat's TTL in MemoryStore. */
export const LIFE_TICKS = 20;

/** What the waiting server X knows. */
export interface Watch {
	/** Ticks since X first read the latest heartbeat. */
	sinceNew: number;
	/** Ticks between its first and last read of that heartbeat. */
	sameFor: number;
	/** Ticks since X first found the heartbeat missing. */
	goneFor?: number;
	/** Ticks since X completed its proof, starting at 1. */
	provedFor?: number;
}

export interface World extends State {
	/** In each tick S moves, then faults may happen, then X moves. */
	turn: "holder" | "faults" | "waiter" | "over";

	isAlive: boolean;
	/** The age of the last confirmed heartbeat. */
	age: number;
	untilBeat: number;
	/** MemoryStore refuses the writes of S. */
	isRefused: boolean;
	/** The lock's `Presence`. */
	hasFlag: boolean;
	isPrimaryDue: boolean;

	/** The heartbeat's remaining TTL. */
	life: number;
	hasPrimary: boolean;

	/** MemoryStore is full, and has no room for a heartbeat of X. */
	isFull: boolean;
	watch?: Watch;
	/** Whether X has read the current heartbeat, and the current primary log. */
	knowsBeat: boolean;
	knowsPrimary: boolean;

	// The remaining fields are only for checking invariants.
	deadFor: number;
	/** Ticks from the crash until X found the lock. */
	joinedAfter: number;
	/** MemoryStore has had no fault. */
	isCalm: boolean;
	/** The faults that may still happen: rejected writes, a lost heartbeat, and the loss of everything. */
	mayRefuse: boolean;
	mayLoseBeat: boolean;
	mayLoseAll: boolean;
}

export const INITIAL: World = {
	turn: "holder",
	isAlive: true,
	age: 0,
	untilBeat: BEAT_TICKS,
	isRefused: false,
	hasFlag: true,
	isPrimaryDue: false,
	life: LIFE_TICKS,
	hasPrimary: true,
	isFull: false,
	knowsBeat: false,
	knowsPrimary: false,
	deadFor: 0,
	joinedAfter: 0,
	isCalm: true,
	mayRefuse: true,
	mayLoseBeat: true,
	mayLoseAll: true,
};
