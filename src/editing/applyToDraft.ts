import { writableCopy } from "./copies";
import { Sources } from "./fold";

type Table = Map<defined, unknown>;

const NONE: Table = table.freeze(new Map<defined, unknown>());

const asTable = (value: unknown): Table => (typeIs(value, "table") ? (value as Table) : NONE);
const isWritable = (value: unknown): boolean => typeIs(value, "table") && !table.isfrozen(value);

function writableTablesOf(value: unknown, found = new Array<Table>()): Array<Table> {
	if (!isWritable(value)) return found;
	found.push(value as Table);
	for (const [, child] of value as Table) writableTablesOf(child, found);
	return found;
}

/**
 * Makes `draft` equal `after`. `before` is a frozen copy of the draft. Wherever `after` has a table of `before`, the
 * draft keeps its own table, so that the game's references to it stay valid. Both must be storable. Does not yield.
 */
export function applyToDraft(draft: object, before: object, after: object): void {
	// One frozen table can be in several places, each with its own table in the draft.
	const draftsOf = new Map<unknown, Array<Table>>();
	const index = (frozen: Table, own: Table): void => {
		if (!draftsOf.has(frozen)) draftsOf.set(frozen, []);
		draftsOf.get(frozen)!.push(own);
		for (const [key, child] of frozen) if (isWritable(own.get(key))) index(asTable(child), own.get(key) as Table);
	};
	// Each table of the draft is used once, or a write to one item would change another.
	const used = new Set<object>([draft]);
	const claim = (own: unknown): boolean => {
		const tables = writableTablesOf(own);
		if (tables.some((each) => used.has(each))) return false;
		for (const each of tables) used.add(each);
		return true;
	};
	const moves = new Array<() => void>();
	const fill = (target: Table, wanted: Table, frozen: Table, own: Table): Table => {
		for (const [key, child] of wanted) {
			const [was, held] = [frozen.get(key), own.get(key)];
			if (child === was) {
				claim(held);
				target.set(key, held);
			} else if (!typeIs(child, "table")) {
				target.set(key, writableCopy(child));
			} else if (draftsOf.has(child)) {
				// Reserve the key, so that an array is filled in order.
				target.set(key, child);
				moves.push(() => target.set(key, draftsOf.get(child)!.find(claim) ?? writableCopy(child)));
			} else {
				target.set(key, fill(new Map(), child as Table, asTable(was), asTable(held)));
			}
		}
		return target;
	};
	const top = draft as Table;
	index(before as Table, top);
	fill(top, after as Table, before as Table, top);
	for (const [key] of before as Table) if (!(after as Table).has(key)) top.delete(key);
	// Moved tables come last, so that a table that has stayed in its place keeps its identity.
	for (const move of moves) move();
}

/** Maps each table of `draft`, in `sources`, to the table at the same path in `frozen`. Does not yield. */
export function pairTables(draft: unknown, frozen: unknown, sources: Sources): void {
	if (!typeIs(frozen, "table") || !isWritable(draft) || sources.get(draft as object) === frozen) return;
	sources.set(draft as object, frozen);
	for (const [key, child] of frozen as Table)
		if (type(child) === "table") pairTables((draft as Table).get(key), child, sources);
}
