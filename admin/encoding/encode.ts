import { toBase64 } from "./base64";
import { wholeKey } from "./wholeKey";

/** What `HttpService:JSONEncode` says about a table that contains itself. */
const CYCLE = "tables cannot be cyclic";
/** The error of `HttpService:JSONEncode` for invalid UTF-8. */
const NOT_UTF8 = "Can't convert to JSON";

const ESCAPES: Record<string, string> = {
	['"']: '\\"',
	["\\"]: "\\\\",
	["\b"]: "\\b",
	["\f"]: "\\f",
	["\n"]: "\\n",
	["\r"]: "\\r",
	["\t"]: "\\t",
};

function escape(char: string): string {
	return ESCAPES[char] ?? string.format("\\u%04x", string.byte(char)[0]);
}

/** Encoded strings are cached, since field names and ids repeat. These limit their length and number. */
const [CACHED_LENGTH, CACHED_COUNT] = [512, 20000];
const cache = new Map<string, string>();
let cached = 0;

function encodeString(text: string): string {
	const known = cache.get(text);
	if (known !== undefined) return known;
	const encoded = quote(text);
	if (text.size() > CACHED_LENGTH) return encoded;
	cached += 1;
	if (cached % CACHED_COUNT === 0) cache.clear();
	cache.set(text, encoded);
	return encoded;
}

function quote(text: string): string {
	const [length] = utf8.len(text);
	if (!typeIs(length, "number")) error(NOT_UTF8, 0);
	// One anchored run is much quicker than a search, which starts anew at each byte.
	const [, plain] = string.find(text, '^[^%c"\\]*');
	if (plain === text.size()) return `"${text}"`;
	const [escaped] = string.gsub(text, '[%c"\\]', escape);
	return `"${escaped}"`;
}

/** JSON has no NaN and no infinity: Roblox writes an object in their place. */
export function encodeNumber(value: number): string {
	if (value - value === 0) return tostring(value);
	// Luau prints some NaNs as `-nan`.
	return `{"m":null,"t":"numeric","v":"${value !== value ? "nan" : tostring(value)}"}`;
}

function append(parts: Array<string>, value: unknown, open: Set<unknown>): void {
	if (typeIs(value, "string")) parts.push(encodeString(value));
	else if (typeIs(value, "number")) parts.push(encodeNumber(value));
	else if (typeIs(value, "boolean")) parts.push(value ? "true" : "false");
	// Roblox writes `zbase64` instead where the bytes are shorter compressed.
	else if (typeIs(value, "buffer")) parts.push('{"m":null,"t":"buffer","base64":"', toBase64(value), '"}');
	else if (typeIs(value, "table")) {
		if (open.has(value)) error(CYCLE, 0);
		open.add(value);
		appendTable(parts, value, open);
		open.delete(value);
	} else parts.push("null"); // functions, threads, instances
}

function appendTable(parts: Array<string>, value: object, open: Set<unknown>): void {
	const list = value as ReadonlyArray<unknown>;
	const length = list.size();
	if (length > 0 || isEmpty(value)) {
		// A table with an array part is an array, and its string keys are silently dropped.
		parts.push("[");
		for (let i = 0; i < length; i++) {
			if (i > 0) parts.push(",");
			append(parts, list[i], open);
		}
		parts.push("]");
		return;
	}
	let first = true;
	parts.push("{");
	for (const [key, item] of pairs(value as Record<string | number, unknown>)) {
		// Numeric keys become text when the table has no array part.
		if (typeIs(key, "boolean")) error("Invalid table key type used", 0);
		if (!typeIs(key, "string") && !typeIs(key, "number")) continue;
		if (!first) parts.push(",");
		first = false;
		parts.push(encodeString(typeIs(key, "number") ? wholeKey(key) : key), ":");
		append(parts, item, open);
	}
	parts.push("}");
}

function isEmpty(value: object): boolean {
	for (const [_] of pairs(value as Record<string, unknown>)) return false;
	return true;
}

/**
 * Encodes JSON as `HttpService:JSONEncode` does. An empty table is `[]`, and one with an array part is an array.
 * Buffers, NaN and infinity become tagged objects, and other values without a JSON form become `null`. Throws on a
 * cycle or invalid UTF-8.
 */
export function encodeJson(value: unknown): string {
	const parts = new Array<string>();
	append(parts, value, new Set());
	return parts.join("");
}
