//!native
//!optimize 2
import { bytesIn, commonBytes } from "./bytes";
import { List } from "./patchFormat";

type Table = ReadonlyMap<defined, unknown>;

/** A short description of a value that a trip through JSON does not change. Stored patches hold it. */
function traitOf(value: unknown): string {
	if (typeIs(value, "table")) return `t${(value as List).size()}`;
	if (typeIs(value, "string")) return `s${value.size()}`;
	if (typeIs(value, "buffer")) return `b${buffer.len(value)}`;
	if (!typeIs(value, "number")) return tostring(value);
	// A store need not keep the sign of 0 or of NaN, nor a number's last digits.
	return value === 0 || value !== value ? "n0" : "n%.14g".format(value);
}

/** Returns a fingerprint of the value at `path`, a list of Luau keys that may end in a byte position. Pure. */
export function probe(value: unknown, path: List): string {
	let found = value;
	for (const key of path) {
		if (typeIs(found, "table")) found = (found as Table).get(key);
		else found = typeIs(key, "number") ? (bytesIn(found) ?? "").byte(key)[0] : undefined;
	}
	return traitOf(found);
}

/** A path at which {@link probe} tells `a` from `b`; undefined if there is none. Pure. */
export function pathToDifference(a: unknown, b: unknown): Array<defined> | undefined {
	if (traitOf(a) !== traitOf(b)) return [];
	if (typeIs(a, "table")) {
		for (const [key, child] of pairs(a as Table)) {
			const other = (b as Table).get(key);
			const path = rawequal(child, other) ? undefined : pathToDifference(child, other);
			if (path !== undefined) return [key, ...path];
		}
		for (const [key] of pairs(b as Table)) if (!(a as Table).has(key)) return [key];
		return undefined;
	}
	const [first, second] = [bytesIn(a), bytesIn(b)];
	if (first === second) return undefined;
	return [commonBytes(buffer.fromstring(first!), 0, buffer.fromstring(second!), 0) + 1];
}
