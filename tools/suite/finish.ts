import { print, printFailures } from "../lib/report.ts";
import type { Tally } from "./tally.ts";

/** Ends a test command: the times of its `slowest` files, its failures, its summary and its exit code. */
export function finish(tally: Tally, slowest = 0): void {
	const times = tally.slowest(slowest);
	if (times.length > 0) print(["The slowest files, in real time beside the others:", ...times].join("\n"));
	const failures = tally.failures();
	if (failures.length > 0) print("All failures:");
	printFailures(failures);
	for (const line of tally.summary()) print(line);
	process.exitCode = failures.length > 0 ? 1 : 0;
}
