//!native
//!optimize 2
type Table = Map<defined, unknown>;

/** The number of entries from which a table counts as large. */
export const LARGE_ENTRIES = 32;

/** A large table as a fold has read it: a shallow copy, the number of its entries, and the fold's result for it. */
interface Note {
	readonly entries: Table;
	readonly size: number;
	readonly made: Table;
}

function holdsSame(value: Table, { entries, size }: Note): boolean {
	let count = 0;
	for (const [key, child] of value) {
		if (!rawequal(child, entries.get(key))) return false;
		count += 1;
	}
	return count === size;
}

/**
 * Remembers the large tables of one fold, so that a second fold of the same draft can *skim* them. A skim finds every
 * entry that was added, removed, moved or replaced, but does not look inside the tables that were already there.
 */
export class LargeTables {
	private readonly notes = new Map<object, Note>();
	/** The size from which tables are skimmed. Undefined during the first fold. */
	private least?: number;

	/** Records that the first fold has turned `value`, which has `size` entries, into `made`. */
	public note(value: Table, size: number, made: object): void {
		if (this.least === undefined) this.notes.set(value, { entries: table.clone(value), size, made: made as Table });
	}

	/** Returns the number of entries of each large table. */
	public sizes(): Array<number> {
		return [...this.notes].map(([, { size }]) => size);
	}

	/** Makes the next fold skim the tables that had at least `least` entries. */
	public skimFrom(least: number): void {
		this.least = least;
	}

	/** Returns the table to fold in place of `value`. In a skimmed one, known items are the first fold's results. */
	public skim(value: Table): Table {
		const note = this.notes.get(value);
		if (note === undefined || note.size < (this.least ?? math.huge)) return value;
		if (holdsSame(value, note)) return note.made;
		const results = new Map<unknown, unknown>();
		for (const [key, child] of note.entries) if (type(child) === "table") results.set(child, note.made.get(key));
		const skimmed = table.clone(value);
		for (const [key, child] of value) skimmed.set(key, results.get(child) ?? child);
		return skimmed;
	}
}
