import { note, print } from "../lib/report.ts";

export interface CloudArguments {
	readonly isDryRun: boolean;
	/** The arguments other than `--dry-run`. */
	readonly rest: ReadonlyArray<string>;
}

/** Reads the arguments of a command that sends to Roblox. Exits for `--help`, and for any that `accepted` does not match. */
export function readCloudArguments(usage: string, accepted?: RegExp): CloudArguments {
	const help = `${usage}\nWith -- --dry-run, it only builds, and needs no key.\ndocs/internals/live-check.md names the key and the other variables.`;
	const args = process.argv.slice(2);
	if (args.includes("--help") || args.includes("-h")) {
		print(help);
		process.exit(0);
	}
	const rest = args.filter((each) => each !== "--dry-run");
	const unknown = rest.find((each) => accepted?.test(each) !== true);
	if (unknown !== undefined) {
		note(`Unknown argument "${unknown}". Nothing was sent to Roblox.\n\n${help}`);
		process.exit(1);
	}
	return { isDryRun: rest.length < args.length, rest };
}
