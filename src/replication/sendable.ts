import { leafBytes } from "../data/check/jsonBytes";
import { MAX_DEPTH } from "../data/check/sizeInfo";
import { pathSegment, tooDeep, unstorable, wrongKey } from "../data/check/unstorable";

type Table = Map<defined, unknown>;

// Remotes carry NaN and infinity, but checks and patches need finite numbers. So these stand in until a patch is sent.
const NAN = 1.7976931348621e308;
const INFINITY = 1.7976931348622e308;
const NOT_FINITE = new Map<unknown, number>([
	[NAN, 0 / 0],
	[INFINITY, math.huge],
	[-INFINITY, -math.huge],
]);

/** Repairs a view that fails validation, so that one bad value does not block the rest. */
export class ViewRepair {
	/** The path and reason of each omitted value. */
	public readonly problems = new Array<string>();
	/** Memoizes results, or shared tables could make the walk exponential. `false` means in progress or omitted. */
	private readonly done = new Map<object, object | false>();

	/**
	 * Returns `value` with placeholders for NaN and infinity, and without other unstorable values, which become `false`
	 * in arrays. Returns undefined if nothing can be sent. Skips the tables shared with `sent`, and modifies neither.
	 */
	public mend(value: unknown, sent: unknown, path: string, depth = 0): unknown {
		if (value === sent) return value;
		if (typeIs(value, "number") && value - value !== 0) return value !== value ? NAN : math.sign(value) * INFINITY;
		if (!typeIs(value, "table"))
			return leafBytes(value) !== undefined ? value : this.leaveOut(path, unstorable(value));
		const known = this.done.get(value);
		if (known === false) return this.leaveOut(path, "contains itself, or was already left out elsewhere");
		if (known !== undefined) return known;
		if (depth >= MAX_DEPTH) return this.leaveOut(path, tooDeep());
		if (getmetatable(value) !== undefined) return this.leaveOut(path, "has a metatable; return a plain table");
		this.done.set(value, false);
		const mended = this.mendTable(value as Table, typeIs(sent, "table") ? (sent as Table) : undefined, path, depth);
		this.done.set(value, mended ?? false);
		return mended;
	}

	private mendTable(value: Table, sent: Table | undefined, path: string, depth: number): object | undefined {
		let result: Table | undefined;
		let [names, places, last] = [0, 0, 0];
		for (const [key, child] of value) {
			const isPlace = typeIs(key, "number") && key >= 1 && key % 1 === 0;
			const isName = typeIs(key, "string") && leafBytes(key) !== undefined;
			if (isPlace) [places, last] = [places + 1, math.max(last, key)];
			else if (isName) names += 1;
			else this.leaveOut(path, typeIs(key, "string") ? "has a key that is not valid UTF-8" : wrongKey(key));
			const made =
				isPlace || isName ? this.mend(child, sent?.get(key), path + pathSegment(key), depth + 1) : undefined;
			if (made !== child) (result ??= table.clone(value)).set(key, made ?? (isPlace ? false : undefined));
		}
		if (places === last && (places === 0 || names === 0)) return result ?? value;
		return this.leaveOut(path, "has number keys, but is not a list without gaps; use strings as keys");
	}

	private leaveOut(path: string, reason: string): undefined {
		this.problems.push(`${path} ${reason}`);
		return undefined;
	}
}

/** Replaces the placeholders in a patch with NaN and infinity. Pure. */
export function withTrueNumbers(patch: unknown): unknown {
	if (!typeIs(patch, "table")) return NOT_FINITE.get(patch) ?? patch;
	let result: Table | undefined;
	for (const [key, child] of patch as Table) {
		const made = withTrueNumbers(child);
		if (made !== child) (result ??= table.clone(patch as Table)).set(key, made);
	}
	return result ?? patch;
}
