import { print, printFailures } from "../lib/report.ts";
import type { Tally } from "./tally.ts";

/** Ends a test command: its failures, its summary and its exit code. */
export function finish(tally: Tally): void {
	const failures = tally.failures();
	if (failures.length > 0) print("All failures:");
	printFailures(failures);
	for (const line of tally.summary()) print(line);
	process.exitCode = failures.length > 0 ? 1 : 0;
}
