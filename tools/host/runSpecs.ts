import { runSpecs as runPlainSpecs, type SpecOptions as PlainOptions, type SpecRun } from "../../kit/host/runSpecs.js";
import { startWorker } from "./startWorker.ts";

export type { SpecFailure, SpecRun } from "../../kit/host/runSpecs.js";

export interface SpecOptions extends PlainOptions {
	/** The names of short specs that `luau/rest.luau` does not omit. */
	readonly deferred?: ReadonlyArray<string>;
}

/** Runs specs as the kit does, with the globals that only this repository's specs have. */
export function runSpecs({ deferred = [], ...options }: SpecOptions): Promise<SpecRun> {
	return runPlainSpecs({
		globals: "extras",
		start: (input, listener) =>
			startWorker({ ...input, argument: { ...input.argument, deferred: deferred.join("\x1e") } }, listener),
		...options,
	});
}
