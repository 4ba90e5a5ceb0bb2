import { UsageError } from "../input.js";
import type { Lines } from "./terminal.js";

/** The options that refusals name, always as "add" and the option. */
const OPTIONS = [
	"--create",
	"--to handler",
	"--to driver",
	"--even-if-erased",
	"--purge",
	"--keep-versions",
	"--id <name>",
];

/** Quotes an argument for a POSIX shell. PowerShell reads it alike, unless it has a single quote. */
function quoted(argument: string): string {
	return /^[\w=:./-]+$/.test(argument) ? argument : `'${argument.replaceAll("'", "'\\''")}'`;
}

/**
 * Returns the corrected commands for a refusal of `args`: one for each choice that it leaves, and none for other
 * errors.
 */
export function correctionsOf(refusal: Error, args: Lines): Lines {
	const replacements = refusal instanceof UsageError ? refusal.replacements : undefined;
	const command = ["npx baton", ...args.map((each) => quoted(replacements?.get(each) ?? each))].join(" ");
	const options = OPTIONS.filter((option) => refusal.message.includes(`add ${option}`));
	if (options.length > 0) return options.map((option) => `  ${command} ${option}`);
	return replacements === undefined ? [] : [`  ${command}`];
}
