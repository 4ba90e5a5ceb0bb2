// Builds one patch that turns any of several bases into the current data. Data is immutable, so parts are compared by
// reference. Not modelled: the finer patches of form 2.

export type Value = number | List | Fields;
export type List = ReadonlyArray<Value>;
export interface Fields {
	readonly [name: string]: Value;
}

/** New elements, or some that are kept from the base. A negative `from` counts from its end. */
type Piece = { readonly added: Array<Value> } | { readonly from: number; count: number };

interface FieldsPatch {
	readonly set: Record<string, Value>;
	readonly gone: ReadonlyArray<string>;
	readonly patched: Record<string, Patch>;
}

export type Patch = FieldsPatch | { readonly pieces: ReadonlyArray<Piece> };

export function isList(value: Value | undefined): value is List {
	return Array.isArray(value);
}

export function isFields(value: Value | undefined): value is Fields {
	return typeof value === "object" && !isList(value);
}

export function patchOf(now: Fields, bases: ReadonlyArray<Fields>): FieldsPatch {
	const gone = [...new Set(bases.flatMap((base) => Object.keys(base)))].filter((name) => !(name in now));
	const patch: FieldsPatch = { set: {}, gone, patched: {} };
	for (const [name, value] of Object.entries(now)) {
		const before = [...new Set(bases.map((base) => base[name]))];
		if (before.every((old) => old === value)) continue;
		if (isFields(value) && before.every(isFields)) patch.patched[name] = patchOf(value, before);
		else if (isList(value) && before.every(isList)) patch.patched[name] = { pieces: piecesOf(value, before) };
		else patch.set[name] = value;
	}
	return patch;
}

function piecesOf(now: List, bases: ReadonlyArray<List>): Array<Piece> {
	if (bases.length === 1) return movedPieces(now, bases[0]!);
	// Only the prefix and suffix that all bases share can be reused.
	const shortest = Math.min(now.length, ...bases.map((base) => base.length));
	const isShared = (place: number): boolean => bases.every((base) => base.at(place) === now.at(place));
	let [start, end] = [0, 0];
	while (start < shortest && isShared(start)) start++;
	while (start + end < shortest && isShared(-1 - end)) end++;
	return [{ from: 0, count: start }, { added: now.slice(start, now.length - end) }, { from: -end, count: end }];
}

/** With one base, elements may have moved in any way. */
function movedPieces(now: List, base: List): Array<Piece> {
	const places = new Map(base.map((element, place) => [element, place]));
	const pieces: Array<Piece> = [];
	for (const element of now) {
		const [from, last] = [places.get(element), pieces.at(-1)];
		if (from === undefined && last && "added" in last) last.added.push(element);
		else if (from === undefined) pieces.push({ added: [element] });
		else if (last && "from" in last && last.from + last.count === from) last.count += 1;
		else pieces.push({ from, count: 1 });
	}
	return pieces;
}

/** Returns the patched value, or undefined if the patch does not fit the base. */
export function applied(base: Value | undefined, patch: Patch): Value | undefined {
	if ("pieces" in patch) {
		if (!isList(base)) return undefined;
		return patch.pieces.flatMap((piece) =>
			"added" in piece ? piece.added : base.slice(piece.from).slice(0, piece.count),
		);
	}
	if (!isFields(base)) return undefined;
	const next = { ...base, ...patch.set };
	for (const name of patch.gone) delete next[name];
	for (const [name, inner] of Object.entries(patch.patched)) {
		const value = applied(base[name], inner);
		if (value === undefined) return undefined;
		next[name] = value;
	}
	return next;
}
