//!native
//!optimize 2
import { isUtf8 } from "../../util/utf8";

/** The quotes of a string. */
const QUOTES = 2;
/** What Roblox writes for a buffer, without the base64 text of its bytes. */
const BUFFER = '{"m":null,"t":"buffer","base64":""}'.size();

/** The JSON size of a string at most; undefined if it is not valid UTF-8. */
export function stringBytes(text: string): number | undefined {
	// Printable ASCII without ", / and \, nearly every string of a game, needs one look.
	const bytes = text.size() + QUOTES;
	if (text.find("^[]-~0-[ !#-.]*$")[0] !== undefined) return bytes;
	if (!isUtf8(text)) return undefined;
	// \u0000 is six bytes for one, \" is two for one.
	const [, controls] = text.gsub("%c", "");
	const [, escapes] = text.gsub('["\\\\/]', "");
	return bytes + 5 * controls + escapes;
}

/** The JSON size of a finite number, at most. */
export function numberBytes(value: number): number {
	const size = math.abs(value);
	if (size < 1e15 && value % 1 === 0) return size < 1e4 ? 5 : size < 1e9 ? 10 : 16;
	// -1.7976931348623157e+308
	return 24;
}

/** The JSON size of a value that is no table, at most; undefined if it cannot be stored. */
export function leafBytes(value: unknown): number | undefined {
	const kind = type(value);
	// Neither NaN nor infinity is 0 then.
	if (kind === "number")
		return (value as number) - (value as number) === 0 ? numberBytes(value as number) : undefined;
	if (kind === "string") return stringBytes(value as string);
	if (kind === "boolean") return 5;
	return kind === "buffer" ? BUFFER + 4 * math.ceil(buffer.len(value as buffer) / 3) : undefined;
}

/** What {@link leafBytes} has said of a value, or less: this takes less time. */
export function leastLeafBytes(value: unknown): number {
	const kind = type(value);
	if (kind === "number") return numberBytes(value as number);
	return kind === "string" ? (value as string).size() + QUOTES : 0;
}
