import type { Beside } from "../../scenarios/results/account.ts";
import type { Recording } from "../../scenarios/results/recording.ts";

/** What the page asks its worker to play. */
export interface RecordRequest {
	/** A recording with Baton, or how it goes with each other library. */
	readonly what: "recording" | "beside";
	readonly case: string;
	readonly seed: number;
	readonly profile: string;
	/** Separated by commas. */
	readonly mishaps: string;
}

/** What the worker tells; all but the last are what record.luau emits. */
export type WorkerMessage =
	| { readonly type: "recorded"; readonly recording: Recording }
	| { readonly type: "beside"; readonly played: Beside }
	| { readonly type: "unrecorded"; readonly problem: string }
	| { readonly type: "log"; readonly text: string }
	| { readonly type: "crashed"; readonly problem: string };
