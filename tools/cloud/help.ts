import { print } from "../lib/report.ts";

/** Prints `usage` and ends the process if that is asked for, so that nothing is sent to Roblox. */
export function exitForHelp(usage: string): void {
	if (!process.argv.includes("--help") && !process.argv.includes("-h")) return;
	print(`${usage}\ndocs/internals/live-check.md names the key and the other variables.`);
	process.exit(0);
}
