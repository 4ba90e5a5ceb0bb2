//!native
//!optimize 2
type Table = Map<unknown, unknown>;

const isFrozen = (value: object): boolean => table.isfrozen(value);

function differs(source: Table, copy: Table): boolean {
	for (const [key] of pairs(source)) if (!copy.has(key)) return true;
	for (const [key, child] of copy) {
		const now = rawget(source, key);
		// NaN differs from itself.
		if (!rawequal(now, child) && (now === now || child === child)) return true;
	}
	return false;
}

/** Takes tables back to an earlier state in place, so that every alias of the game stays valid. Nothing here yields. */
export class Checkpoint {
	private readonly tables = new Map<Table, Table>();
	private readonly buffers = new Map<buffer, string>();

	/** Notes all tables and buffers that can be reached from `roots`. With `skipsFrozen`, it enters no frozen table. */
	public constructor(roots: ReadonlyArray<object>, skipsFrozen = false) {
		const open = [...roots] as Array<Table>;
		for (let source = open.pop(); source !== undefined; source = open.pop()) {
			if (this.tables.has(source) || (skipsFrozen && isFrozen(source))) continue;
			const copy: Table = new Map();
			this.tables.set(source, copy);
			for (const [key, child] of pairs(source)) {
				copy.set(key, child);
				if (typeIs(child, "table")) open.push(child as Table);
				else if (typeIs(child, "buffer")) this.buffers.set(child, buffer.tostring(child));
			}
		}
	}

	/** Whether it has noted this table or buffer. */
	public has(value: unknown): boolean {
		return this.tables.has(value as Table) || this.buffers.has(value as buffer);
	}

	public isUnchanged(): boolean {
		return this.changed().isEmpty();
	}

	/** The noted tables and buffers whose own contents differ now. */
	public changed(): Array<object> {
		const changed = new Array<object>();
		for (const [source, copy] of this.tables) if (differs(source, copy)) changed.push(source);
		for (const [bytes, text] of this.buffers) if (buffer.tostring(bytes) !== text) changed.push(bytes);
		return changed;
	}

	/** Returns the noted tables and buffers whose place a new one has taken. Removed ones do not count. */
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

	/** Drops the tables and buffers that `other` has noted too. */
	public forget(other: Checkpoint): void {
		for (const [source] of other.tables) this.tables.delete(source);
		for (const [bytes] of other.buffers) this.buffers.delete(bytes);
	}

	/** Takes the contents of the tables and buffers that both have noted from `later`. */
	public advance(later: Checkpoint): void {
		for (const [source, copy] of this.tables) this.tables.set(source, later.tables.get(source) ?? copy);
		for (const [bytes, text] of this.buffers) this.buffers.set(bytes, later.buffers.get(bytes) ?? text);
	}

	public restore(): void {
		for (const [source, copy] of this.tables) {
			if (isFrozen(source)) continue;
			for (const [key] of pairs(source)) if (!copy.has(key)) rawset(source, key, undefined);
			for (const [key, child] of copy) rawset(source, key, child);
		}
		for (const [bytes, text] of this.buffers) buffer.writestring(bytes, 0, text);
	}
}
