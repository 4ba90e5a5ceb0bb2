/** A state is plain data: numbers, strings, booleans, arrays and objects. An undefined field counts as missing. */
export interface State {
	/** Set by a move that breaks a promise. */
	violation?: string;
}

/**
 * Offers one thing that can happen next. `change` gets a copy of the state. It may put parts of the old state into that,
 * but must not change them. A move without a label is left out of traces.
 */
export type Move<S> = (label: string, change: (next: S) => void, chance?: Chance) => void;

/** `sure`: sooner or later the move is made, so reaching the goal may depend on it. The default is `luck`. */
export type Chance = "sure" | "luck";

/** A protocol as a finite state machine. */
export interface Model<S extends State = State> {
	readonly initial: S;
	moves(state: S, move: Move<S>): void;
	/** Runs after each move. Forgets what can no longer matter, so that fewer states differ. */
	tidy?(state: S): void;
	/** The invariant that a state breaks. */
	judge?(state: S): string | undefined;
	/** What sure moves must be able to reach from every state. */
	readonly goal?: { isReached(state: S): boolean; readonly otherwise: string };
}

/** A broken promise, and a way to it. */
export interface Finding {
	readonly violation: string;
	readonly trace: ReadonlyArray<string>;
}

export interface Result {
	/** How much was looked at: states of a search, or games of a random check. */
	readonly count: number;
	readonly finding?: Finding;
}

/** Which of a model's switches are on. Each stands for a rule of the protocol, or a part of one. */
export type Switches<Name extends string> = Readonly<Record<Name, boolean>>;

export interface Case<Name extends string = string> {
	readonly title: string;
	run(on: Switches<Name>): Result;
	/** The switches whose removal this case has to notice. */
	readonly notices?: ReadonlyArray<Name>;
	/** For a rejected design: the violation that it has to show. */
	readonly expected?: string;
	/** What `count` counts, if not states. */
	readonly unit?: string;
}

export interface Suite<Name extends string = string> {
	readonly name: string;
	/** What each switch stands for, after the number of its rule in docs/. */
	readonly switches: Readonly<Record<Name, string>>;
	readonly cases: ReadonlyArray<Case<Name>>;
}

/** A case's budget of faults, for its title. */
export function textOfBudget(budget: object): string {
	return Object.entries(budget)
		.map(([name, count]) => (count === true ? name : `${name} ${count}`))
		.join(", ");
}

/** A value for each name. */
export function each<Name extends string, T>(names: ReadonlyArray<Name>, make: (name: Name) => T): Record<Name, T> {
	const values = {} as Record<Name, T>;
	for (const name of names) values[name] = make(name);
	return values;
}
