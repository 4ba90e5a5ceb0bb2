import { runSpecs as runPlainSpecs, type SpecOptions as PlainOptions, type SpecRun } from "../../kit/host/runSpecs.js";
import { startWorker } from "./startWorker.ts";

export type { SpecFailure, SpecRun } from "../../kit/host/runSpecs.js";

export interface SpecOptions extends PlainOptions {
	/** The names of short specs that `luau/rest.luau` does not omit. */
	readonly deferred?: ReadonlyArray<string>;
	/** Compiles the place at optimization level 2. */
	readonly isOptimized?: boolean;
}

/** Runs specs as the kit does, with the globals that only this repository's specs have. */
export function runSpecs({ deferred = [], isOptimized, ...options }: SpecOptions): Promise<SpecRun> {
	return runPlainSpecs({
		globals: "extras",
		start: (input, listener) =>
			startWorker(
				{ ...input, isOptimized, argument: { ...input.argument, deferred: deferred.join("\x1e") } },
				listener,
			),
		...options,
	});
}
