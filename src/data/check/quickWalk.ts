//!native
//!optimize 2
import { leafBytes, leastLeafBytes } from "./jsonBytes";
import { BRACKETS, bytesOf, COLON, COMMA, heightOf, SizeInfo, sizeInfo, MAX_DEPTH } from "./sizeInfo";
import { NameSizes } from "./nameSizes";

type Fields = Map<defined, unknown>;

const NOTHING: Fields = new Map();
/** A list of more tables takes longer to clear than to make. */
const MAX_KEPT = 100;

/** The number of its elements, if a table is a list; else 0. */
function sizeOfList(value: unknown): number {
	return (value as ReadonlyArray<defined>).size();
}

/**
 * Walks what an update has changed, for `Validator`. Every update of the game runs it, so it does no more than it must,
 * and says nothing of what is wrong.
 *
 * It compares the new data with those before them, and looks only at what differs. So it need not remember the tables
 * that updates make: what is in its old place was admitted with the data before.
 */
export class QuickWalk {
	/** The tables that this walk has met and that are not frozen yet. One may be there twice. */
	private fresh = new Array<object>();
	/** How many levels of tables it met. */
	private height = 0;

	/** @param maxBytes The walk gives up where a part alone takes more. */
	public constructor(
		private readonly validated: WeakMap<object, SizeInfo>,
		private readonly names: NameSizes,
		private readonly maxBytes: number,
	) {}

	/**
	 * Freezes data that an update has made of `was`, which hold no buffers. Returns how many tables are new, and an upper
	 * bound of the size. If anything is unusual, it returns nothing, and the data stay as they are.
	 */
	public validate(value: object, was: object): LuaTuple<[fresh?: number, bytes?: number]> {
		// Such data may be a part of other data. A size that is remembered for the part now could make that of the others
		// too small.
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
	 * By how many bytes the size of a table exceeds what was counted of `old`, in whose place it comes. Of what is gone, not
	 * all is subtracted. Undefined if anything is unusual.
	 */
	private growth(value: Fields, old: unknown, depth: number): number | undefined {
		if (depth >= MAX_DEPTH || getmetatable(value) !== undefined) return undefined;
		const isFrozen = table.isfrozen(value);
		// What is frozen may have been moved from another place of the data.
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
			// Nearly all fields are equal. Unlike ===, this does not look into the tables.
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
				// A table can be in so many places that the walk would never end.
				if (more > this.maxBytes) return undefined;
			}
		}
		return more;
	}

	/** The same for a list. */
	private growthOfList(value: Fields, old: unknown, depth: number): number | undefined {
		const isNew = type(old) !== "table";
		const before = isNew ? NOTHING : (old as Fields);
		let more = isNew ? BRACKETS - leastLeafBytes(old) : 0;
		const size = sizeOfList(value);
		if (value.size() !== size) return undefined;
		// What a removal or insertion has only shifted is counted already, and no new element takes its place.
		let [newEnd, oldEnd] = [size, sizeOfList(before)];
		while (newEnd > 0 && oldEnd > 0 && newEnd !== oldEnd && rawequal(value.get(newEnd), before.get(oldEnd))) {
			if (value.get(newEnd) === undefined) return undefined;
			newEnd -= 1;
			oldEnd -= 1;
		}
		for (const key of $range(1, newEnd)) {
			const child = value.get(key);
			// Without a gap, the count of its entries leaves room for no other key.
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

	/** The same for a table of which this is known. */
	private growthByKnown(found: SizeInfo, old: unknown, depth: number): number | undefined {
		const height = depth + heightOf(found);
		if (height > MAX_DEPTH) return undefined;
		if (height > this.height) this.height = height;
		const oldKnown = type(old) === "table" ? this.validated.get(old as Fields) : undefined;
		return bytesOf(found) - (oldKnown !== undefined ? bytesOf(oldKnown) : leastLeafBytes(old));
	}
}
