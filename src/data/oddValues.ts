//!native
//!optimize 2

// Roblox stores NaN, infinity and lists with gaps, and so do ProfileStore's games. Checks and patches rely on finite
// numbers and dense lists, so sessions and tails of shared records hold marker strings instead. A text of the game that
// reads like a marker gets a quote appended, so the two are never confused.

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
	if (string.byte(text)[0] !== FIRST_BYTE) return false;
	const [stem] = text.match("^([^']*)'*$");
	return stem === GAP || NUMBERS.has(stem);
}

/** The text itself, unless it could be taken for a marker or for such an escape. */
export function escapeText(text: string): string {
	return readsAsMarker(text) ? text + QUOTE : text;
}

/**
 * Data with markers. Shares every table that needs none. What `data` share with `like` is not walked, but taken from
 * `escaped`, the result for `like`. Pure.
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

/** The same data, in lists whose length spans their gaps: written back as it was read, a list may be cut at one. Pure. */
export function withWholeLists(data: unknown): unknown {
	return unescapeOdd(escapeOdd(data));
}

/** A list keeps its length across gaps only if its last allocated slot is filled. */
function exactCopy(source: Table): Table {
	const list = source as unknown as Array<defined>;
	const length = list.size();
	return length > 0 ? (list.move(0, length - 1, 0, table.create(length)) as unknown as Table) : table.clone(source);
}
