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
	const commandOf = (words: Lines): string => `  npx baton ${words.map(quoted).join(" ")}`;
	if (refusal instanceof UsageError && refusal.correction !== undefined) {
		const { wrong, choices } = refusal.correction;
		return choices.map((choice) => commandOf(args.map((each) => (each === wrong ? choice : each))));
	}
	const options = OPTIONS.filter((option) => refusal.message.includes(`add ${option}`));
	const withoutRecipient = args.filter((each, at) => !/^--to(=|$)/.test(each) && args[at - 1] !== "--to");
	return options.map((option) => `${commandOf(option.startsWith("--to") ? withoutRecipient : args)} ${option}`);
}
