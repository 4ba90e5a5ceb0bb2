/** See `Warning` in kit/chaos/warnings.ts. */
export interface Warning {
	readonly kind: string;
	readonly text: string;
}

/** See `Felt` in kit/chaos/dataWatch.ts. */
export interface Felt {
	readonly waits: ReadonlyArray<number>;
	readonly unserved: number;
	readonly losses: ReadonlyArray<number>;
	readonly gifts: number;
	readonly torn: number;
}

/** See `Figures` in kit/chaos/figures.ts. */
export interface Figures {
	readonly actions: ReadonlyArray<{ readonly name: string; readonly count: number }>;
	readonly trades: number;
	readonly purchases: number;
	readonly messages: number;
	readonly kicks: number;
	readonly felt?: Felt;
}

/** The shortest game that was found in which a seed breaks a rule of the game. */
export interface ChaosFailure {
	readonly seed: number;
	/** The rules, and how they are broken. */
	readonly broken: ReadonlyArray<{ readonly text: string; readonly detail: string }>;
	/** What happened, line by line. */
	readonly story: ReadonlyArray<string>;
	/** What happened in it that Baton's guarantees name as an exception. */
	readonly exceptions: ReadonlyArray<string>;
	readonly warnings: ReadonlyArray<Warning>;
	/** How much of what the seed has was left out: that many things happened, and so many are left. */
	readonly happened: number;
	readonly left: number;
}

/** What one game came to. */
export interface PlayedGame {
	readonly seed: number;
	/** Things that players did or that went wrong. */
	readonly happened: number;
	/** See `DataUse` in kit/chaos/dataUse.ts. */
	readonly dataUse: "loads" | "stores" | "none";
	readonly brokenRules: ReadonlyArray<string>;
	/** Whether it broke a rule, and had something that Baton's guarantees name as an exception. */
	readonly hasException: boolean;
	/** Undefined if the game did not start. */
	readonly figures?: Figures;
	readonly warnings: ReadonlyArray<Warning>;
}
