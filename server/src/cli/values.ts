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

/** Matches a number as people format it: with separators, an exponent, a currency or brackets. */
const FORMATTED_NUMBER = /^(R\$|[-+−'=(\p{Sc}\s])*[.,]?\p{Nd}[\p{Nd}.,'’\s]*(e[-+]?\d+|[km])?[-)%\p{Sc}\s]*$/iu;

export function isFormattedNumber(text: string): boolean {
	return FORMATTED_NUMBER.test(text);
}

/** Returns the value of a field. Throws for text that was probably meant as a number, or as several fields. */
function fieldValue(name: string, text: string): unknown {
	const value = readJson(text);
	// A code such as 007 stays a string.
	if (value !== undefined || /^\d+$/.test(text)) return value ?? text;
	if (text !== "" && !isFormattedNumber(text) && !/,\w+=/.test(text)) return text;
	throw new UsageError(
		`${name}=${text} would send the string "${text}". Write a plain number, and only spaces between fields. If you mean a string, put it in JSON's double quotes`,
	);
}

/**
 * Matches a number with separators, such as 1,500 or 1.500, alone or as a field. It would be sent as a string, or as
 * 1.5.
 */
const SEPARATED = /^(\w+=)?(-?(?:\d+(?:,\d+)+(?:\.\d+)?|[1-9]\d{0,2}(?:\.\d{3})+))$/;

/** Returns what a number with separators may mean, each in a form that cannot be misread. */
function readingsOf(text: string): Array<string> {
	const readings = new Array<string>();
	if (/^-?\d{1,3}([.,]\d{3})+(\.\d\d?)?$/.test(text)) readings.push(text.replace(/[.,](?=\d{3})/g, ""));
	// A fourth decimal shows that 1.125 is not 1125.
	const decimal = String(Number(text.replace(",", "."))).replace(/\.\d{3}$/, "$&0");
	if (decimal !== "NaN") readings.push(decimal);
	if (text.includes(",") && readJson(`[${text}]`) !== undefined) readings.push(`[${text}]`);
	return readings;
}

/** Throws if a word has a number that can be misread. */
function checkNumber(word: string): void {
	const [, field = "", text] = SEPARATED.exec(word) ?? [];
	if (text === undefined) return;
	throw new UsageError(
		`${word} can be misread. Write a number without separators, a list in brackets, or a string in JSON's double quotes. Choose what you meant`,
		{ wrong: word, choices: readingsOf(text).map((reading) => field + reading) },
	);
}

/**
 * Parses the value of a message: one word of JSON, or fields such as `coins=500`, which need no quotes in any shell.
 */
export function readValue(words: ReadonlyArray<string>): unknown {
	words.forEach(checkNumber);
	const value = words.length === 1 ? readJson(words[0]!) : undefined;
	if (words.length === 0 || value !== undefined) return value;
	const fields = words.map((word): [string, unknown] => {
		const [, name, text] = /^(\w+)=(.*)$/s.exec(word) ?? [];
		if (text !== undefined) return [name!, fieldValue(name!, text)];
		throw new UsageError(
			`the value must be JSON such as 500, or fields such as coins=500 item=sword, not ${words.join(" ")}. Your shell may have removed the quotes from JSON`,
		);
	});
	const twice = fields.find(([name], at) => fields.findIndex(([other]) => other === name) < at);
	if (twice !== undefined) throw new UsageError(`the field ${twice[0]} is given twice. Remove one`);
	return Object.fromEntries(fields);
}
