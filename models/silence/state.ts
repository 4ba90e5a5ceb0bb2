import type { State, Switches } from "../engine/model.ts";
import type { Switch } from "./switches.ts";

export type On = Switches<Switch>;

// All times are in ticks of half a second.

export const BEAT_TICKS = 6;
/** The life of a heartbeat in MemoryStore. */
export const LIFE_TICKS = 20;

/** What the waiting server X knows. */
export interface Watch {
	/** Since it first read the latest heartbeat. */
	sinceNew: number;
	/** For how long it has read that same one. */
	sameFor: number;
	/** Since it first found none. */
	goneFor?: number;
	/** Since it has had its proof, from 1. */
	provedFor?: number;
}

export interface World extends State {
	/** In each tick S moves, then faults may happen, then X moves. */
	turn: "holder" | "faults" | "waiter" | "over";

	isAlive: boolean;
	/** Of the last answered heartbeat. */
	age: number;
	untilBeat: number;
	/** MemoryStore refuses the writes of S. */
	isRefused: boolean;
	/** The lock's `Presence`. */
	hasFlag: boolean;
	isPrimaryDue: boolean;

	/** What is left of the heartbeat's life. */
	life: number;
	hasPrimary: boolean;

	/** MemoryStore is full, and has no room for a heartbeat of X. */
	isFull: boolean;
	watch?: Watch;
	/** Whether X has read this very heartbeat, and this very primary log. */
	knowsBeat: boolean;
	knowsPrimary: boolean;

	// What only the judge knows.
	deadFor: number;
	/** How long after the crash X has met the lock. */
	joinedAfter: number;
	/** MemoryStore has had no fault. */
	isCalm: boolean;
	/** Which faults are left: refused writes or a lost heartbeat, and the loss of everything. */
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
