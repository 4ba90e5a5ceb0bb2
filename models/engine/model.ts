/** A state is plain data: numbers, strings, booleans, arrays and objects. An undefined field counts as missing. */
export interface State {
	/** Set by a move that breaks an invariant. */
	violation?: string;
}

/**
 * Registers one possible transition. `change` modifies a copy of the state. It may reuse parts of the old state, but
 * must not modify them. A move without a label is omitted from traces.
 */
export type Move<S> = (label: string, change: (next: S) => void, chance?: Chance) => void;

/** A `sure` move happens eventually, so the goal may depend on it. A `luck` move, the default, may never happen. */
export type Chance = "sure" | "luck";

/** A protocol as a finite state machine. */
export interface Model<S extends State = State> {
	readonly initial: S;
	moves(state: S, move: Move<S>): void;
	/** Runs after each move. Removes details that no longer matter, to reduce the number of distinct states. */
	tidy?(state: S): void;
	/** Returns a description of the invariant that the state breaks, if any. */
	judge?(state: S): string | undefined;
	/** The liveness condition: `sure` moves must be able to reach it from every state. */
	readonly goal?: { isReached(state: S): boolean; readonly otherwise: string };
}

/** A violation, and the sequence of moves that leads to it. */
export interface Finding {
	readonly violation: string;
	readonly trace: ReadonlyArray<string>;
}

export interface Result {
	/** The number of states that a search visited, or of games that a random check played. */
	readonly count: number;
	readonly finding?: Finding;
}

/** Which of a model's switches are on. Each stands for a rule of the protocol, or a part of one. */
export type Switches<Name extends string> = Readonly<Record<Name, boolean>>;

export interface Case<Name extends string = string> {
	readonly title: string;
	run(on: Switches<Name>): Result;
	/** This case must find a violation if any one of these switches is off. */
	readonly notices?: ReadonlyArray<Name>;
	/** For a rejected design: the violation that the case must find. */
	readonly expected?: string;
	/** What `count` counts, if not states. */
	readonly unit?: string;
}

export interface Suite<Name extends string = string> {
	readonly name: string;
	/** Each switch's description, which starts with the number of its rule in docs/. */
	readonly switches: Readonly<Record<Name, string>>;
	readonly cases: ReadonlyArray<Case<Name>>;
}

/** Formats a case's fault budget for its title. */
export function textOfBudget(budget: object): string {
	return Object.entries(budget)
		.map(([name, count]) => (count === true ? name : `${name} ${count}`))
		.join(", ");
}

/** Returns an object that maps each name to `make(name)`. */
export function each<Name extends string, T>(names: ReadonlyArray<Name>, make: (name: Name) => T): Record<Name, T> {
	const values = {} as Record<Name, T>;
	for (const name of names) values[name] = make(name);
	return values;
}
