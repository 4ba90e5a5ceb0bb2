import { BatonError } from "../../src/errors";
import { Result } from "../../src/result";

// Assertions for helper modules, which do not have TestEZ's `expect`.

/** Throws `what` unless `condition` holds. */
export function must(condition: boolean, what: string): asserts condition {
	if (!condition) error(what, 2);
}

/** Throws unless `actual` equals `wanted`. `what` names the value in the error. */
export function same(actual: unknown, wanted: unknown, what: string): void {
	if (actual !== wanted) error(`${what} is ${tostring(actual)}, not ${tostring(wanted)}`, 2);
}

/** Throws unless `actual` is `wanted`, give or take `slack`. */
export function near(actual: number | undefined, wanted: number, slack: number, what: string): void {
	if (actual === undefined || math.abs(actual - wanted) > slack) {
		error(`${what} is ${tostring(actual)}, not ${wanted} ± ${slack}`, 2);
	}
}

/** Returns the error of a call, and throws if the call succeeded. */
export function failureOf(result: Result<unknown>): BatonError {
	if (result.success) error("the call worked", 2);
	return result.error;
}

/** Returns true if `text` contains `part` literally. */
export function holds(text: string | undefined, part: string): boolean {
	return text !== undefined && text.find(part, 1, true)[0] !== undefined;
}

/** Throws unless `text` holds every one of `parts`. */
export function expectText(text: string | undefined, ...parts: Array<string>): void {
	for (const part of parts) if (!holds(text, part)) error(`"${text}" does not hold "${part}"`, 2);
}

/**
 * Returns the error of `body` as text. Throws unless `body` throws an error that contains all of `parts`. May yield.
 */
export function thrownBy(body: () => unknown, ...parts: Array<string>): string {
	const [worked, cause] = pcall(body);
	if (worked) error("nothing was thrown", 2);
	const text = tostring(cause);
	for (const part of parts) if (!holds(text, part)) error(`"${text}" does not hold "${part}"`, 2);
	return text;
}

/** Returns a value as text, tables with everything in them: two values of the same text are equal. */
export function textOf(value: unknown): string {
	if (!typeIs(value, "table")) return `${typeOf(value)}:${tostring(value)}`;
	const entries = new Array<string>();
	for (const [key, each] of pairs(value as Map<unknown, unknown>)) entries.push(`${tostring(key)}=${textOf(each)}`);
	entries.sort();
	return `{${entries.join(",")}}`;
}
