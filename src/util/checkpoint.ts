//!native
//!optimize 2
import { Collection, collectionOf, isIntact } from "./collection";

type Table = Map<unknown, unknown>;

const isFrozen = (value: object): boolean => table.isfrozen(value);

/**
 * How many tables are cloned for each step of the garbage collector. One step makes up for about 1 KB of allocation.
 */
const CLONES_PER_GC_STEP = 4;

/** Returns a shallow copy without the metatable, which may be protected or have `__iter`. */
function rawCopy(source: Table): Table {
	if (getmetatable(source) === undefined) return table.clone(source);
	const copy: Table = new Map();
	for (const [key, child] of pairs(source)) copy.set(key, child);
	return copy;
}

function differs(source: Table, copy: Table): boolean {
	let count = 0;
	for (const [key, now] of getmetatable(source) === undefined ? source : rawCopy(source)) {
		const was = copy.get(key);
		// NaN is not equal to itself, but an unchanged NaN must not count as a change.
		if (!rawequal(now, was) && (rawequal(now, now) || rawequal(was, was))) return true;
		count += 1;
	}
	return count !== copy.size();
}

/** Adds the tables and buffers that are reachable from `root` to `found`. With `skipsFrozen`, stops at frozen tables. */
export function addReachable(found: Set<object>, root: object, skipsFrozen: boolean): Set<object> {
	const open = [root];
	found.add(root);
	while (!open.isEmpty()) {
		for (const [, child] of pairs(open.pop() as Map<unknown, object>)) {
			const kind = type(child);
			if (kind === "buffer") found.add(child);
			else if (kind === "table" && !found.has(child) && !(skipsFrozen && isFrozen(child))) {
				found.add(child);
				open.push(child);
			}
		}
	}
	return found;
}

/**
 * Records the contents of tables and buffers, and restores them in place so that the game's references stay valid. No
 * method yields.
 */
export class Checkpoint {
	private readonly tables = new Map<Table, Table>();
	private readonly buffers = new Map<buffer, string>();
	private readonly collections = new Map<Table, Collection>();

	/**
	 * Records all tables and buffers that are reachable from `roots`. With `skipsFrozen`, it skips frozen tables and
	 * their contents.
	 *
	 * `snapshots` are immutable copies of the roots, without metatables. The items of a {@link Collection} that matches
	 * its snapshot are not copied, so an outdated snapshot only costs time. Only {@link changed} and {@link restore}
	 * cover such a collection.
	 */
	public constructor(roots: ReadonlyArray<object>, skipsFrozen = false, snapshots?: ReadonlyArray<object>) {
		const { tables } = this;
		// Two stacks of the same height: the tables to visit, and the value at the same path in the snapshot.
		const open = [...roots] as Array<Table>;
		const earlier: Array<unknown> = [...(snapshots ?? [])];
		let height = open.size();
		let clones = 0;
		while (height > 0) {
			const source = open[height - 1];
			const was = earlier[height - 1];
			height -= 1;
			if (tables.has(source) || (skipsFrozen && isFrozen(source))) continue;
			const copy = rawCopy(source);
			// `table.clone` never steps the garbage collector, so create an empty table, which does.
			if (clones++ % CLONES_PER_GC_STEP === 0) table.create(0);
			const snapshot = type(was) === "table" ? (was as Table) : undefined;
			const collection = snapshot && collectionOf(copy, snapshot);
			if (collection !== undefined) {
				this.collections.set(source, collection);
				continue;
			}
			tables.set(source, copy);
			for (const [key, child] of copy) {
				const kind = type(child);
				if (kind === "table") {
					open[height] = child as Table;
					earlier[height] = snapshot?.get(key);
					height += 1;
				} else if (kind === "buffer") this.buffers.set(child as buffer, buffer.tostring(child as buffer));
			}
		}
	}

	/**
	 * Adds each changed collection and its changed items to `tables`, with the items' snapshots as their old contents.
	 */
	private noteChangedItems(): void {
		for (const [source, collection] of this.collections) {
			if (isIntact(source, collection)) continue;
			this.tables.set(source, collection.items);
			for (const [key, item] of collection.items) {
				const was = collection.snapshot.get(key)!;
				if (differs(item, was)) this.tables.set(item, was);
			}
		}
	}

	/** Returns true if this table or buffer is recorded. */
	public has(value: unknown): boolean {
		return this.tables.has(value as Table) || this.buffers.has(value as buffer);
	}

	public isUnchanged(): boolean {
		return this.changed().isEmpty();
	}

	/** Returns the recorded tables and buffers that have changed, by a shallow comparison of each. */
	public changed(): Array<object> {
		this.noteChangedItems();
		const changed = new Array<object>();
		for (const [source, copy] of this.tables) if (differs(source, copy)) changed.push(source);
		for (const [bytes, text] of this.buffers) if (buffer.tostring(bytes) !== text) changed.push(bytes);
		return changed;
	}

	/**
	 * Returns the recorded tables and buffers that a new one has replaced in their parent. Removed ones do not count.
	 */
	public replaced(): Array<defined> {
		const replaced = new Array<defined>();
		for (const [source, copy] of this.tables) {
			for (const [key, child] of copy) {
				const now = rawget(source, key);
				if (now !== child && this.has(child) && type(now) === type(child) && !this.has(now))
					replaced.push(child as defined);
			}
		}
		return replaced;
	}

	/** Records the current contents of one table or buffer, without the tables inside it. */
	public record(value: object): void {
		if (typeIs(value, "buffer")) this.buffers.set(value, buffer.tostring(value));
		else this.tables.set(value as Table, rawCopy(value as Table));
	}

	public forget(value: object): void {
		this.tables.delete(value as Table);
		this.buffers.delete(value as buffer);
	}

	public restore(): void {
		this.noteChangedItems();
		for (const [source, copy] of this.tables) {
			if (isFrozen(source)) continue;
			for (const [key] of pairs(source)) if (!copy.has(key)) rawset(source, key, undefined);
			for (const [key, child] of copy) rawset(source, key, child);
		}
		for (const [bytes, text] of this.buffers) buffer.writestring(bytes, 0, text);
	}
}
