import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { readEnvFile } from "./envFile.js";
import { readText, UsageError } from "./input.js";
import { DATABASE_FILE } from "./options.js";
import { TOKEN_FILE } from "./tokens.js";

/** The server's variables, each with its option, and the file that the server makes if it has neither. */
const VARIABLES: ReadonlyArray<readonly [name: string, option: string, file?: string]> = [
	["BATON_DATABASE", "--database", DATABASE_FILE],
	["BATON_TOKEN", "--token-file", TOKEN_FILE],
	["BATON_PREVIOUS_TOKEN", "--previous-token-file"],
	["BATON_READ_TOKEN", "--read-token-file"],
];

export interface ServerEnv {
	readonly env: NodeJS.ProcessEnv;
	readonly warnings: ReadonlyArray<string>;
}

/**
 * Merges `.env` into the environment. It never overrides an existing default database or token file, since the server
 * would then start on empty data. Throws a `UsageError`.
 */
export function serverEnv(args: ReadonlyArray<string>, given: NodeJS.ProcessEnv): ServerEnv {
	const isGiven = (name: string, option: string): boolean =>
		given[name] !== undefined || args.some((arg) => arg.split("=")[0] === option);
	const env = { ...given };
	let written: NodeJS.ProcessEnv;
	try {
		written = readEnvFile(".env");
	} catch (error) {
		// Fail instead of creating an empty database, since the unreadable file may name the real one.
		const hasDatabase = isGiven("BATON_DATABASE", "--database") || existsSync(DATABASE_FILE);
		const asksOnly = args.includes("--help") || args.includes("--version");
		if (!(error instanceof UsageError) || !(hasDatabase || asksOnly)) throw error;
		return { env, warnings: [`.env is ignored: ${error.message}`] };
	}
	const warnings: Array<string> = [];
	for (const [name, option, file] of VARIABLES) {
		const value = written[name];
		if (value === undefined || value === "" || isGiven(name, option)) continue;
		if (file === undefined || !existsSync(file)) env[name] = value;
		else if (file === TOKEN_FILE ? !readText(file).includes(value) : resolve(value) !== resolve(file))
			warnings.push(`${name} in .env is ignored, since ${file} exists. To use it, move that file away`);
	}
	return { env, warnings };
}
