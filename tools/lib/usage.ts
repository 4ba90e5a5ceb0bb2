import { parseArgs, type ParseArgsConfig } from "node:util";
import { note, print } from "./report.ts";

/** Reads a command's arguments. Ends the process with its `usage` for `--help`, and for an argument that is not known. */
export function readArguments<O extends ParseArgsConfig["options"]>(usage: string, args: Array<string>, options: O) {
	if (args.includes("--help")) {
		print(usage);
		process.exit(0);
	}
	try {
		return parseArgs({ args, options, allowPositionals: true });
	} catch (error) {
		note(`${error instanceof Error ? error.message : String(error)}\n\n${usage}`);
		process.exit(1);
	}
}
