import { copyBuffer } from "../data/bytes";
import { draftOf, Sources } from "./fold";

type Table = Map<defined, unknown>;

const isFrozen = (value: object): boolean => table.isfrozen(value);

/** Makes every table of a draft writable. Tables outside the outer function's path are still frozen. */
export function thawAll(parent: Table, sources: Sources, seen: Set<object>): void {
	seen.add(parent);
	for (const [key, child] of pairs(parent)) {
		if (!typeIs(child, "table") || seen.has(child)) continue;
		if (isFrozen(child)) parent.set(key, draftOf(child, sources));
		else thawAll(child as Table, sources, seen);
	}
}

/** Makes the tables along a path writable, as far as they exist. */
export function thawAlong(top: Table, keys: ReadonlyArray<defined>, sources: Sources): void {
	let parent = top;
	for (const key of keys) {
		const child = parent.get(key);
		if (!typeIs(child, "table")) return;
		if (isFrozen(child)) {
			parent.set(key, table.clone(child));
			sources.set(parent.get(key) as object, child);
		}
		parent = parent.get(key) as Table;
	}
}

/**
 * Copies the tables that the function of a nested `edit` has inserted, as a separate edit would. Otherwise a helper
 * that inserts the same template twice would make two items that share one table.
 */
export function copyInserted(parent: Table, isOwn: (value: unknown) => boolean): Table {
	for (const [key, child] of parent) {
		if (isOwn(child)) continue;
		if (typeIs(child, "buffer")) parent.set(key, copyBuffer(child));
		else if (typeIs(child, "table") && !isFrozen(child))
			parent.set(key, copyInserted(table.clone(child as Table), isOwn));
	}
	return parent;
}
