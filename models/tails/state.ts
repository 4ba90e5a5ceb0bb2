import { each, type State, type Switches } from "../engine/model.ts";
import { type ByPlayer, type Data, messageWaits, type Patch, type Player, PLAYERS, type Story } from "./stories.ts";
import type { Switch } from "./switches.ts";

/** The tokens of the locks of S: the first one, and that of an adoption. */
export const [FIRST, ADOPTED] = [1, 50];

/** How often S may do each thing. `blind` is a save without a generation. */
export type ServerBudget = Record<"generations" | "save" | "release" | "loggedRelease" | "adopt" | "blind", number>;

/** How many times each event outside S may happen. */
export interface Budget {
	/** A write is applied, but its response is lost. */
	lose: number;
	/** A write gets no response, and is applied at any later time or never. */
	late: number;
	/** A late write is applied twice. */
	twice: number;
	/** MemoryStore loses the primary log. */
	loss: number;
	/** An operator puts a record's first version back. */
	revert: number;
	/** The number of loads per player. */
	loads: number;
	/** A server that has loaded the player also crashes. */
	dies: number;
	giveUp: number;
	/** A sweep applies a record's tail and unlocks it. */
	sweep: number;
}

export interface Setup {
	readonly on: Switches<Switch>;
	readonly story: Story;
}

export interface Lock {
	readonly token: number;
	readonly seq: number;
}

export interface Range {
	readonly token: number;
	readonly from: number;
	readonly to: number;
}

export interface Tail {
	readonly locks: ReadonlyArray<Range>;
	readonly patch: Patch;
	readonly hasConsumed: boolean;
}

/** The tokens of the locks that S releases. */
export type LoggedRelease = ReadonlyArray<number>;

export interface Primary {
	readonly number: number;
	readonly tails: Partial<ByPlayer<Tail>>;
	readonly loggedReleases: Partial<ByPlayer<LoggedRelease>>;
	isClosed?: true;
}

export interface StoredRecord {
	data: Data;
	hasMessage: boolean;
	lock?: Lock;
	/** The version that the transaction has prepared. */
	pending?: number;
	releasedToken?: number;
}

export interface GenerationWrite {
	readonly kind: "generation";
	readonly version: number;
	readonly primary: Primary;
}

export interface SessionWrite extends Lock {
	readonly kind: "save" | "release" | "prepare";
	readonly player: Player;
	readonly version: number;
	/** For an adoption: the token of the lock that it replaces. */
	readonly adopts?: number;
	readonly isLockOnly?: true;
	/** It adopts a lock whose release is logged, so the player must wait for the response. */
	readonly isAwaited?: true;
}

/** What a taker has read. */
export interface Grounds {
	/** The lock whose holder is proved to have stopped. */
	proof?: Lock;
	loggedRelease?: LoggedRelease;
	tail?: Tail;
}

/** A takeover. A load writes `take`, and a sweep writes `finish`, which leaves the record unlocked. */
export interface TakingWrite extends Grounds {
	readonly kind: "take" | "finish";
	readonly player: Player;
	readonly token: number;
}

export type Write = GenerationWrite | SessionWrite | TakingWrite | { readonly kind: "commit" };

export interface Session {
	token: number;
	/** The sequence numbers of its last sent write and its last confirmed write. */
	sent: number;
	answered: number;
	/** The lock that an unconfirmed adoption replaces. */
	earlier?: Range;
	/** The versions that the record may hold. */
	bases: Array<number>;
	/** The newest version that it has written. */
	written: number;
	underWay?: SessionWrite;
	lastTail?: Tail;
	prepare?: "answered" | "unanswered";
	loggedRelease?: "sent" | "answered";
	isLeaving?: true;
	isGone?: true;
}

/** The memory of S. */
export interface Server {
	version: number;
	generations: number;
	/** The data version in the newest generation, once its write is confirmed. */
	confirmed?: number;
	underWay?: GenerationWrite;
	isCommitting?: true;
	readonly sessions: ByPlayer<Session>;
	readonly budget: ServerBudget;
}

export interface Load extends Grounds {
	readonly token: number;
	phase: "looks" | "takes" | "has";
}

export interface World extends State {
	/** Undefined once S has crashed. */
	server?: Server;
	readonly records: ByPlayer<StoredRecord>;
	primary?: Primary;
	marker?: "committed" | "aborted";
	late: Array<Write>;
	readonly loads: Partial<ByPlayer<Load>>;
	readonly sweeps: Partial<ByPlayer<Grounds>>;
	readonly nextToken: ByPlayer<number>;
	readonly loadsLeft: ByPlayer<number>;
	readonly budget: Budget;

	// The remaining fields are only for checking invariants.
	/** The data versions of the last confirmed saves and generation. */
	saved: ByPlayer<number>;
	logged: number;
	/** Whether both players must recover to the same moment. */
	isOneInstant: boolean;
	/** A revert or a known limit applies, so this player may lose changes. */
	readonly isExempt: Partial<ByPlayer<true>>;
	readonly isAdopted: Partial<ByPlayer<true>>;
	/** The data that the first load found, and the data that a later session stored last. */
	readonly loaded: Partial<ByPlayer<Data>>;
	readonly storedLater: Partial<ByPlayer<Data>>;
}

/** A state in which S runs. */
export type Running = World & { server: Server };

export function isOfS(lock: Lock | undefined): boolean {
	return lock?.token === FIRST || lock?.token === ADOPTED;
}

export function firstRecordOf(story: Story, player: Player): StoredRecord {
	const lock = { token: FIRST, seq: 0 };
	return { data: story.versions[player][0]!, hasMessage: messageWaits(story, player, 0), lock };
}

export function initialOf(story: Story, given: Partial<ServerBudget & Budget>): World {
	const { generations = 0, save = 0, release = 0, loggedRelease = 0, adopt = 0, blind = 0, ...rest } = given;
	const budget = { lose: 0, late: 0, twice: 0, loss: 0, revert: 0, loads: 1, dies: 0, giveUp: 0, sweep: 0, ...rest };
	return {
		server: {
			version: 0,
			generations: 0,
			confirmed: 0,
			sessions: each(PLAYERS, () => ({ token: FIRST, sent: 0, answered: 0, bases: [0], written: 0 })),
			budget: { generations, save, release, loggedRelease, adopt, blind },
		},
		records: each(PLAYERS, (player) => firstRecordOf(story, player)),
		primary: { number: 0, tails: {}, loggedReleases: {} },
		late: [],
		loads: {},
		sweeps: {},
		nextToken: { A: 2, B: 3 },
		loadsLeft: { A: budget.loads, B: budget.loads },
		budget,
		saved: { A: 0, B: 0 },
		logged: 0,
		isOneInstant: true,
		isExempt: {},
		isAdopted: {},
		loaded: {},
		storedLater: {},
	};
}
