import { pathSegment } from "./check/unstorable";

/** What infinity becomes. It is more than any price, and stays finite when a game adds to it. */
const LARGEST = 1e308;

/**
 * Returns the data with finite numbers only. Roblox also stores NaN and infinity, and older records may hold them.
 * Infinity becomes 1e308. NaN becomes the number that `defaults` have in its place, or 0. `notes` gets a text for each
 * replaced number. If there is none, `data` itself is returned. Does not yield.
 */
export function withFiniteNumbers(
	data: unknown,
	defaults: unknown,
	notes: Array<string>,
	path = "data",
	done = new Map<unknown, unknown>(),
): unknown {
	if (!typeIs(data, "table")) return data;
	if (done.has(data)) return done.get(data);
	// Stop the recursion at a cycle, which validation rejects later.
	done.set(data, data);
	let finite: Map<unknown, unknown> | undefined;
	for (const [key, own] of pairs(data as Map<defined, unknown>)) {
		const fallback = typeIs(defaults, "table") ? (defaults as Map<unknown, unknown>).get(key) : undefined;
		let better = own;
		if (typeIs(own, "table")) {
			better = withFiniteNumbers(own, fallback, notes, path + pathSegment(key), done);
		} else if (typeIs(own, "number") && (own !== own || math.abs(own) === math.huge)) {
			const isNaN = own !== own;
			better = !isNaN ? math.sign(own) * LARGEST : typeIs(fallback, "number") ? fallback : 0;
			notes.push(`${path}${pathSegment(key)} is ${better} instead of ${isNaN ? "NaN" : own}`);
		}
		if (better === own) continue;
		finite ??= table.clone(data as Map<unknown, unknown>);
		finite.set(key, better);
	}
	if (finite !== undefined) done.set(data, finite);
	return finite ?? data;
}
