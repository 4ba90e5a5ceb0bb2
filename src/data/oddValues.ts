//!native
//!optimize 2

// Roblox can store NaN, infinity and arrays with gaps, and games on ProfileStore do. Validation and patches need finite
// numbers and dense arrays, so the sessions and logs of shared records use marker strings instead. A game's string that
// looks like a marker is escaped by appending a quote.

type Table = Map<defined, unknown>;

const PREFIX = "\x01Baton:";
const FIRST_BYTE = 1;
const QUOTE = "'";
export const GAP = `${PREFIX}gap`;
const NAN = `${PREFIX}nan`;
const INFINITY = `${PREFIX}inf`;
const MINUS_INFINITY = `${PREFIX}-inf`;
const NUMBERS = new Map<unknown, number>([
	[NAN, 0 / 0],
	[INFINITY, math.huge],
	[MINUS_INFINITY, -math.huge],
]);

/** The number itself if it is finite, else its marker. */
export function escapeNumber(value: number): number | string {
	if (value - value === 0) return value;
	if (value !== value) return NAN;
	return value > 0 ? INFINITY : MINUS_INFINITY;
}

/** Whether a text is a marker, followed by any number of quotes. Pure. */
export function readsAsMarker(text: string): boolean {
	if (string.byte(text)[0] !== FIRST_BYTE || text.sub(1, PREFIX.size()) !== PREFIX) return false;
	const [stem] = text.match("^([^']*)'*$");
	return stem === GAP || NUMBERS.has(stem);
}

/** Appends a quote if `text` looks like a marker or an escaped marker. */
export function escapeText(text: string): string {
	return readsAsMarker(text) ? text + QUOTE : text;
}

/**
 * Replaces NaN, infinity and array gaps with markers, sharing unchanged tables. `escaped` is the earlier result for
 * `like`, and is reused for the tables that `data` shares with it. Pure.
 */
export function escapeOdd(data: unknown, like?: unknown, escaped?: unknown): unknown {
	if (typeIs(data, "string")) return escapeText(data);
	if (!typeIs(data, "table")) return typeIs(data, "number") ? escapeNumber(data) : data;
	if (data === like) return escaped;
	const known = typeIs(like, "table") ? (like as Table) : undefined;
	let result: Table | undefined;
	let count = 0;
	let last = 0;
	for (const [key, child] of data as Table) {
		count += 1;
		if (typeIs(key, "number") && key > last) last = key;
		const made =
			known !== undefined ? escapeOdd(child, known.get(key), (escaped as Table).get(key)) : escapeOdd(child);
		if (made !== child) (result ??= table.clone(data as Table)).set(key, made);
	}
	if (last <= count) return result ?? data;
	const dense: Table = new Map();
	for (let index = 1; index <= last; index++) dense.set(index, (result ?? (data as Table)).get(index) ?? GAP);
	return dense;
}

/** The inverse of {@link escapeOdd}. Shares every table that has no marker. Pure. */
export function unescapeOdd(data: unknown): unknown {
	if (!typeIs(data, "table")) {
		if (!typeIs(data, "string") || !readsAsMarker(data)) return data;
		return data === GAP ? undefined : (NUMBERS.get(data) ?? data.sub(1, -2));
	}
	let result: Table | undefined;
	for (const [key, child] of data as Table) {
		const plain = unescapeOdd(child);
		if (plain !== child) (result ??= exactCopy(data as Table)).set(key, plain);
	}
	return result ?? data;
}

/** Rebuilds arrays so that their length spans any gaps. Otherwise a write may truncate them at a gap. Pure. */
export function withWholeLists(data: unknown): unknown {
	return unescapeOdd(escapeOdd(data));
}

/** A list keeps its length across gaps only if its last allocated slot is filled. */
function exactCopy(source: Table): Table {
	const list = source as unknown as Array<defined>;
	const length = list.size();
	return length > 0 ? (list.move(0, length - 1, 0, table.create(length)) as unknown as Table) : table.clone(source);
}
