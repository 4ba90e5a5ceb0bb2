type Id = string | number;

/** How many levels of a player's data are searched. That also ends the search in data with a cycle. */
const MAX_DEPTH = 5;

/** Returns the ways in which a table can list ids: as its values, as its keys, or as one field of its entries. */
function listsIn(entries: ReadonlyArray<readonly [unknown, unknown]>, id: Id): Array<ReadonlyArray<unknown>> {
	const isArray = entries.every(([key]) => typeIs(key, "number"));
	const lists: Array<ReadonlyArray<unknown>> = [entries.map(([key, value]) => (isArray ? value : key) as defined)];
	const tables = entries.mapFiltered(([, entry]) => (typeIs(entry, "table") ? entry : undefined));
	const fields = new Set<string>();
	for (const entry of tables) {
		for (const [field, value] of entry as Map<string, unknown>) if (value === id) fields.add(field);
	}
	for (const field of fields) lists.push(tables.mapFiltered((entry) => rawget(entry, field) as defined));
	return lists;
}

function collect(found: Set<Id>, id: Id, parent: object, depth: number): void {
	const entries = [...(parent as ReadonlyMap<defined, defined>)];
	for (const list of listsIn(entries, id) as Array<ReadonlyArray<defined>>) {
		if (!list.includes(id)) continue;
		// A list that repeats a number, or has NaN, holds amounts or levels.
		if (list.some((each) => each !== each)) continue;
		if (typeIs(id, "number") && new Set(list).size() < list.size()) continue;
		for (const other of list) if (other !== id && typeOf(other) === typeOf(id)) found.add(other as Id);
	}
	if (depth === MAX_DEPTH) return;
	for (const [, value] of entries) if (typeIs(value, "table")) collect(found, id, value, depth + 1);
}

/** Returns the other ids of the lists in a player's data that have `id`, sorted. Pure. */
export function idsBeside(id: Id, data: object): Array<Id> {
	const found = new Set<Id>();
	collect(found, id, data, 1);
	return [...found].sort((a, b) => tostring(a) < tostring(b));
}
