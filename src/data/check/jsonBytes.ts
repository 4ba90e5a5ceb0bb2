//!native
//!optimize 2
import { isUtf8 } from "../../util/utf8";

/** The quotes of a string. */
const QUOTES = 2;
/** What Roblox writes for a buffer, without the base64 text of its bytes. */
const BUFFER = '{"m":null,"t":"buffer","base64":""}'.size();

/** Returns an upper bound on a string's JSON size, or undefined if it is not valid UTF-8. */
export function stringBytes(text: string): number | undefined {
	// Fast path for nearly all strings: printable ASCII without ", / or \ needs no escaping.
	const bytes = text.size() + QUOTES;
	if (text.find("^[]-~0-[ !#-.]*$")[0] !== undefined) return bytes;
	if (!isUtf8(text)) return undefined;
	// A control character grows by five bytes (\u0000), and other escapes by one (\").
	const [, controls] = text.gsub("%c", "");
	const [, escapes] = text.gsub('["\\\\/]', "");
	return bytes + 5 * controls + escapes;
}

/** The JSON size of a finite number, at most. */
export function numberBytes(value: number): number {
	const size = math.abs(value);
	if (size < 1e15 && value % 1 === 0) return size < 1e4 ? 5 : size < 1e9 ? 10 : 16;
	// The length of -1.7976931348623157e+308.
	return 24;
}

/** Returns an upper bound on the JSON size of a non-table value, or undefined if it cannot be stored. */
export function leafBytes(value: unknown): number | undefined {
	const kind = type(value);
	// `x - x` is 0 only for finite numbers.
	if (kind === "number")
		return (value as number) - (value as number) === 0 ? numberBytes(value as number) : undefined;
	if (kind === "string") return stringBytes(value as string);
	if (kind === "boolean") return 5;
	return kind === "buffer" ? BUFFER + 4 * math.ceil(buffer.len(value as buffer) / 3) : undefined;
}

/** A fast lower bound on {@link leafBytes}. */
export function leastLeafBytes(value: unknown): number {
	const kind = type(value);
	if (kind === "number") return numberBytes(value as number);
	return kind === "string" ? (value as string).size() + QUOTES : 0;
}
