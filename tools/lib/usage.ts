import { parseArgs, type ParseArgsConfig } from "node:util";
import { textOf } from "./failure.ts";
import { note, print } from "./report.ts";

/** A command's arguments are wrong. {@link runCommand} prints the usage below the message. */
export class UsageError extends Error {}

/** Reads a command's arguments. Ends the process with its `usage` for `--help`, and for an argument that is not known. */
export function readArguments<O extends ParseArgsConfig["options"]>(
	usage: string,
	options: O,
	{ args = process.argv.slice(2), allowPositionals = true } = {},
) {
	if (args.includes("--help")) {
		print(usage);
		process.exit(0);
	}
	try {
		return parseArgs({ args, options, allowPositionals });
	} catch (error) {
		note(`${error instanceof Error ? error.message : String(error)}\n\n${usage}`);
		process.exit(1);
	}
}

/** Runs a command's `main`. If that throws or returns false, the process exits with 1. */
export async function runCommand(usage: string, main: () => Promise<boolean | void>): Promise<void> {
	try {
		if ((await main()) === false) process.exitCode = 1;
	} catch (error) {
		note(error instanceof UsageError ? `${error.message}\n\n${usage}` : textOf(error));
		process.exitCode = 1;
	}
}
