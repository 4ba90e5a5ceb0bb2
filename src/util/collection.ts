//!native
//!optimize 2
// Each commit runs these loops over every item of every drop-in profile. `npm run bench -- --scans` times them.

type Table = Map<unknown, unknown>;
type Items = Map<unknown, Table>;

/** A table of flat items, such as an inventory, that was equal to an immutable snapshot. Its items need no copies. */
export interface Collection {
	/** A shallow copy from that time, with the game's own items. */
	readonly items: Items;
	readonly snapshot: Items;
	/** The number of items and of their fields. */
	readonly size: number;
}

const sizes = new WeakMap<Table, number>();

/** Counts the items and their fields. Returns undefined if there are none, or if an item is not a table. */
function sizeOf(snapshot: Table): number | undefined {
	let size = 0;
	for (const [, item] of snapshot) {
		if (type(item) !== "table") return undefined;
		size += 1;
		for (const [_] of item as Table) size += 1;
	}
	if (size === 0) return undefined;
	sizes.set(snapshot, size);
	return size;
}

/** Returns undefined unless the values of `copy` are tables with exactly the fields that they have in `snapshot`. */
export function collectionOf(copy: Table, snapshot: Table): Collection | undefined {
	const size = sizes.get(snapshot) ?? sizeOf(snapshot);
	if (size === undefined) return undefined;
	let count = 0;
	for (const [key, item] of copy as Items) {
		const was = (snapshot as Items).get(key);
		if (was === undefined || type(item) !== "table" || getmetatable(item) !== undefined) return undefined;
		count += 1;
		for (const [name, value] of item) {
			if (value !== was.get(name)) return undefined;
			count += 1;
		}
	}
	return count === size ? { items: copy as Items, snapshot: snapshot as Items, size } : undefined;
}

/** Returns true if `source` still has the same items with the same fields, and nothing has a metatable. */
export function isIntact(source: Table, { items, snapshot, size }: Collection): boolean {
	if (getmetatable(source) !== undefined) return false;
	let count = 0;
	for (const [key, item] of source as Items) {
		if (getmetatable(item) !== undefined || item !== items.get(key)) return false;
		const was = snapshot.get(key)!;
		count += 1;
		for (const [name, value] of item) {
			if (value !== was.get(name)) return false;
			count += 1;
		}
	}
	return count === size;
}
