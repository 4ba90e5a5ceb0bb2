import type { Notice } from "../host/protocol.js";
import { workOn } from "../host/workOn.js";
import { ChaosTally } from "./chaosTally.js";
import { counted } from "./counted.js";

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

/** What a search came to. */
export interface ChaosOutcome {
	readonly tally: ChaosTally;
	readonly failure?: ChaosFailure;
}

export interface ChaosOptions {
	/** The place that has the emulated cloud, and that of the game. */
	readonly places: readonly [cloud: string, game: string];
	readonly workers: number;
	/** The next seed; undefined when there are no more. */
	readonly next: () => number | undefined;
	/** Games at most to shorten the story of a broken rule. */
	readonly retries: number;
	/** Only counts broken rules, and goes on. */
	readonly keepGoing?: boolean;
	readonly onProgress?: (text: string) => void;
	/** Prints everything that crosses the cloud, and what the game's scripts print. */
	readonly trace?: boolean;
	/** Hears of each script that is stuck in `WaitForChild` when a game ends. */
	readonly onNotice?: (notice: Notice) => void;
	readonly onLog: (text: string) => void;
}

type ChaosEvent =
	| { readonly type: "notice"; readonly notice: Notice }
	| { readonly type: "log"; readonly text: string }
	| { readonly type: "playing" | "broken"; readonly seed: number }
	| ({ readonly type: "played"; readonly failure?: ChaosFailure } & PlayedGame);

/** A game of a minute takes well under a second. */
const SILENT_SECONDS = 90;

/** Plays games until there are no more seeds, or one breaks a rule. */
export async function searchChaos(options: ChaosOptions): Promise<ChaosOutcome> {
	const tally = new ChaosTally();
	let isBroken = false;
	let failure: ChaosFailure | undefined;
	await workOn<ChaosEvent>(options.workers, {
		places: options.places,
		program: "chaos",
		argument: {
			retries: String(options.retries),
			trace: options.trace === true ? "yes" : "",
			keepGoing: options.keepGoing === true ? "yes" : "",
		},
		silentSeconds: SILENT_SECONDS,
		next: () => (isBroken ? undefined : options.next()?.toString()),
		onEvent: (event) => {
			if (event.type === "log") options.onLog(event.text);
			else if (event.type === "notice") options.onNotice?.(event.notice);
			else if (event.type === "broken") {
				isBroken = true;
				options.onProgress?.(`seed ${event.seed} breaks a rule; looking for the shortest story`);
			} else if (event.type === "played") {
				tally.add(event);
				failure ??= event.failure;
				if (!isBroken) options.onProgress?.(counted(tally.games, "game"));
			}
		},
	});
	return { tally, failure };
}
