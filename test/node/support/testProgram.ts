import { runLuauProgram } from "../../../tools/host/runProgram.ts";
import { fromRoot } from "../../../tools/lib/root.ts";

/** Runs a program of `support/luau` on the test place and other places. Throws if one of its assertions fails. */
export const runTestProgram: typeof runLuauProgram = (input, options) =>
	runLuauProgram({ ...input, folder: fromRoot("test", "node", "support", "luau") }, options);
