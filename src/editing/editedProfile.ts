import { Err, Result } from "../result";
import { RejectedEdits } from "./rejectedEdits";

// What editing needs to know of a profile and its driver, which belong to higher layers.

/** Identifies a profile in errors and warnings. */
export interface ProfileName {
	readonly store: string;
	readonly key: string;
}

/** The members of `DataGate` that edits use. */
export interface EditGate {
	readonly defaults: object;
	readonly refusals: RejectedEdits;
	preview(key: string, data: unknown, before: object): Result<object>;
	refusal(key: string, problem: { readonly text: string; readonly path?: string }): Err;
}
