import { UsageError } from "../input.js";

const UNITS: Readonly<Record<string, number>> = { m: 60_000, h: 3_600_000, d: 86_400_000 };
export const RELATIVE_TIME = /^(\d+)([mhd])$/;

function readDate(text: string): Date | undefined {
	const [day] = /^\d{4}-\d\d-\d\d/.exec(text) ?? [];
	// Date turns 31 November into 1 December, and takes a day without a clock time for UTC.
	if (day === undefined || new Date(day).toJSON()?.startsWith(day) !== true) return undefined;
	return new Date(text === day ? `${day}T00:00` : text);
}

/** Parses a past time from the command line: `2h` is two hours ago. Without a zone, it is local time. */
export function readTime(text: string, now = Date.now()): Date {
	const [, count, unit] = RELATIVE_TIME.exec(text) ?? [];
	const time = unit !== undefined ? new Date(now - Number(count) * UNITS[unit]!) : readDate(text);
	if (time === undefined || Number.isNaN(time.getTime())) {
		throw new UsageError(`"${text}" is not a time; write 30m, 2h, 3d, or 2026-12-17T18:00Z`);
	}
	if (time.getTime() > now)
		throw new UsageError(`${text} is in the future; give a past time, such as 2h for two hours ago`);
	return time;
}

/** Returns the value of a JSON text; undefined if it is none. */
export function readJson(text: string): unknown {
	try {
		return JSON.parse(text) as unknown;
	} catch {
		return undefined;
	}
}

/**
 * Matches a number with separators, such as 1,500 or 1.500, alone or as a field. It would be sent as a string, or as
 * 1.5.
 */
const SEPARATED = /^(\w+=)?(-?(?:\d+(?:,\d+)+(?:\.\d+)?|[1-9]\d{0,2}(?:\.\d{3})+))$/;

/** Throws if a word has a number that can be misread. */
function checkNumbers(words: ReadonlyArray<string>): void {
	const unclear = words.filter((word) => SEPARATED.test(word));
	if (unclear.length === 0) return;
	// Only groups of three digits suggest thousands.
	const plain = (word: string): string => word.replace(/[.,](?=\d{3}(?!\d))/g, "").replace(",", ".");
	throw new UsageError(
		`${unclear[0]!} can be misread. Write a number without separators, such as 1500 or 1.5, or a string in JSON's double quotes`,
		new Map(unclear.map((word) => [word, plain(word)])),
	);
}

/**
 * Parses the value of a message: one word of JSON, or fields such as `coins=500`, which need no quotes in any shell.
 */
export function readValue(words: ReadonlyArray<string>): unknown {
	checkNumbers(words);
	const value = words.length === 1 ? readJson(words[0]!) : undefined;
	if (words.length === 0 || value !== undefined) return value;
	const fields = words.map((word): [string, unknown] => {
		const [, name, text] = /^(\w+)=(.*)$/s.exec(word) ?? [];
		if (text !== undefined) return [name!, readJson(text) ?? text];
		throw new UsageError(
			`the value must be JSON such as 500, or fields such as coins=500 item=sword, not ${words.join(" ")}. Your shell may have removed the quotes from JSON`,
		);
	});
	const twice = fields.find(([name], at) => fields.findIndex(([other]) => other === name) < at);
	if (twice !== undefined) throw new UsageError(`the field ${twice[0]} is given twice. Remove one`);
	return Object.fromEntries(fields);
}
