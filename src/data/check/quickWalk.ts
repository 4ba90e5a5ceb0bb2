//!native
//!optimize 2
import { leafBytes, leastLeafBytes } from "./jsonBytes";
import { BRACKETS, bytesOf, COLON, COMMA, heightOf, SizeInfo, sizeInfo, MAX_DEPTH } from "./sizeInfo";
import { NameSizes } from "./nameSizes";

type Fields = Map<defined, unknown>;

const NOTHING: Fields = new Map();
/** From this length on, replacing the `fresh` array is faster than clearing it. */
const MAX_KEPT = 100;

/** Returns an array's length, or 0 for a dictionary. */
function sizeOfList(value: unknown): number {
	return (value as ReadonlyArray<defined>).size();
}

/**
 * The fast path of `Validator`, which runs on every update. It gives up on anything unusual without saying why.
 *
 * It visits only what differs from the previous data. A value in its old position is already validated, so the tables
 * inside the new data need no cache entries.
 */
export class QuickWalk {
	/** The visited tables that still have to be frozen. May contain duplicates. */
	private fresh = new Array<object>();
	/** The deepest nesting so far. */
	private height = 0;

	/** @param maxBytes The size limit. The walk stops as soon as any part exceeds it. */
	public constructor(
		private readonly validated: WeakMap<object, SizeInfo>,
		private readonly names: NameSizes,
		private readonly maxBytes: number,
	) {}

	/**
	 * Validates and freezes `value`, an update of the validated data `was`, which must have no buffers. Returns the
	 * number of new tables and an upper bound on the size. If anything is unusual, returns nothing and freezes nothing.
	 */
	public validate(value: object, was: object): LuaTuple<[fresh?: number, bytes?: number]> {
		// A frozen table may be part of other data. Caching a size for it now could later understate that data's size.
		if (table.isfrozen(value) && !this.validated.has(value)) return $tuple();
		const wasKnown = this.validated.get(was)!;
		this.height = heightOf(wasKnown);
		const more = this.growth(value as Fields, was, 0);
		const bytes = bytesOf(wasKnown) + (more ?? 0);
		const fits = more !== undefined && bytes <= this.maxBytes;
		const { fresh } = this;
		const count = fresh.size();
		if (fits) {
			for (const each of fresh) if (!table.isfrozen(each)) table.freeze(each);
			this.validated.set(value, sizeInfo(bytes, this.height, false));
		}
		if (count < MAX_KEPT) fresh.clear();
		else this.fresh = [];
		if (!fits) return $tuple();
		return $tuple(count, bytes);
	}

	/**
	 * Returns an upper bound on the growth in bytes when `value` replaces `old`. Removed content is not fully
	 * subtracted. Returns undefined if anything is unusual.
	 */
	private growth(value: Fields, old: unknown, depth: number): number | undefined {
		if (depth >= MAX_DEPTH || getmetatable(value) !== undefined) return undefined;
		const isFrozen = table.isfrozen(value);
		// A frozen table may already be validated, and have moved from elsewhere in the data.
		const seen = isFrozen ? this.validated.get(value) : undefined;
		if (seen !== undefined) return this.growthByKnown(seen, old, depth);
		if (!isFrozen) this.fresh.push(value);
		if (depth >= this.height) this.height = depth + 1;
		if (sizeOfList(value) > 0) return this.growthOfList(value, old, depth);
		const isNew = type(old) !== "table";
		const before = isNew || sizeOfList(old) > 0 ? NOTHING : (old as Fields);
		let more = isNew ? BRACKETS - leastLeafBytes(old) : 0;
		for (const [key, child] of pairs(value)) {
			const was = before.get(key);
			// Nearly all fields are unchanged. `rawequal` is faster than ===, which checks metatables.
			if (!rawequal(was, child)) {
				if (type(child) === "table") {
					const part = this.growth(child as Fields, was, depth + 1);
					if (part === undefined) return undefined;
					more += part;
				} else {
					const size = leafBytes(child);
					if (size === undefined || type(child) === "buffer") return undefined;
					more += size - leastLeafBytes(was);
				}
				if (was === undefined) {
					const name = type(key) === "string" ? this.names.bytesOf(key as string) : undefined;
					if (name === undefined) return undefined;
					more += name + COLON + COMMA;
				}
				// Stop early, since a table with many references can make the walk exponential.
				if (more > this.maxBytes) return undefined;
			}
		}
		return more;
	}

	/** Like `growth`, for an array. */
	private growthOfList(value: Fields, old: unknown, depth: number): number | undefined {
		const isNew = type(old) !== "table";
		const before = isNew ? NOTHING : (old as Fields);
		let more = isNew ? BRACKETS - leastLeafBytes(old) : 0;
		const size = sizeOfList(value);
		if (value.size() !== size) return undefined;
		// Skip the elements that an insertion or removal has only shifted. They are already counted.
		let [newEnd, oldEnd] = [size, sizeOfList(before)];
		while (newEnd > 0 && oldEnd > 0 && newEnd !== oldEnd && rawequal(value.get(newEnd), before.get(oldEnd))) {
			if (value.get(newEnd) === undefined) return undefined;
			newEnd -= 1;
			oldEnd -= 1;
		}
		for (const key of $range(1, newEnd)) {
			const child = value.get(key);
			// The entry count equals the length, so an array without gaps can have no other keys.
			if (child === undefined) return undefined;
			const was = key <= oldEnd ? before.get(key) : undefined;
			if (rawequal(was, child)) continue;
			const isTable = type(child) === "table";
			const bytes = isTable ? this.growth(child as Fields, was, depth + 1) : leafBytes(child);
			if (bytes === undefined || type(child) === "buffer") return undefined;
			more += bytes - (isTable ? 0 : leastLeafBytes(was)) + (was === undefined ? COMMA : 0);
			if (more > this.maxBytes) return undefined;
		}
		return more;
	}

	/** Like `growth`, for a table whose size is cached as `found`. */
	private growthByKnown(found: SizeInfo, old: unknown, depth: number): number | undefined {
		const height = depth + heightOf(found);
		if (height > MAX_DEPTH) return undefined;
		if (height > this.height) this.height = height;
		const oldKnown = type(old) === "table" ? this.validated.get(old as Fields) : undefined;
		return bytesOf(found) - (oldKnown !== undefined ? bytesOf(oldKnown) : leastLeafBytes(old));
	}
}
