//!native
//!optimize 2
import { bytesIn } from "./bytes";
import {
	ByteEdits,
	Choice,
	FieldPatches,
	Fields,
	FinePatch,
	FinePiece,
	isEmpty,
	isList,
	List,
	Patch,
	Pieces,
	Whole,
} from "./patchFormat";
import { probe } from "./probe";

function mustFit(fits: boolean): asserts fits {
	if (!fits) error("Baton: the patch was made for other data, so it cannot be applied", 0);
}

/**
 * Applies `patch` to `base`. The result shares unchanged tables with `base`. Pure. Throws if the patch is of an unknown
 * kind, or if a type or length shows that it was made for other data.
 */
export function patched(base: defined, patch: Patch): defined {
	if (!typeIs(patch, "table")) return patch;
	const size = (patch as List).size();
	if (size === 0) return patchedFields(base, patch as FieldPatches);
	if (size === 1) return (patch as Whole)[0];
	if ((patch as List)[1] === true) return patchedList(base as List, (patch as Pieces)[0]);
	const [kind, body] = patch as FinePatch;
	if (kind === "B") return patchedBytes(base, body);
	if (kind === "C") return patchedByChoice(base, body);
	if (kind !== "L") error("Baton: the patch is of an unknown kind", 0);
	mustFit(isList(base) && (base as List).size() === body[0]);
	return patchedList(base as List, body[1]);
}

function patchedFields(base: defined, patch: FieldPatches): defined {
	mustFit(type(base) === "table" && !isList(base));
	const changed = table.clone(base as Fields) as Map<string, defined | undefined>;
	for (const [name, part] of pairs(patch))
		changed.set(name, isEmpty(part) ? undefined : patched(changed.get(name)!, part));
	return changed;
}

function patchedList(base: List, pieces: ReadonlyArray<FinePiece>): List {
	mustFit(isList(base) || isEmpty(base));
	const list = new Array<defined>();
	const keep = (from: number, count: number): void => {
		mustFit(from >= 0 && from + count <= base.size());
		base.move(from, from + count - 1, list.size(), list);
	};
	for (const piece of pieces) {
		if (typeIs(piece, "number")) keep(piece, 1);
		else if ("I" in piece) for (const item of piece.I) list.push(item);
		else if ("P" in piece) piece.P.forEach((part, index) => list.push(patched(base[piece.F + index], part)));
		else keep(piece[0] < 0 ? base.size() + piece[0] : piece[0], piece[1]);
	}
	return list;
}

function patchedBytes(base: defined, [baseSize, added, steps]: ByteEdits): string | buffer {
	const [older, newer] = [bytesIn(base)!, bytesIn(added)!];
	mustFit(type(base) === type(added) && older.size() === baseSize);
	const parts = new Array<string>();
	let [taken, cursor] = [0, 0];
	for (const index of $range(0, steps.size() - 1, 3)) {
		const [take, from, count] = [steps[index], cursor + steps[index + 1], steps[index + 2]];
		parts.push(newer.sub(taken + 1, taken + take), older.sub(from + 1, from + count));
		[taken, cursor] = [taken + take, from + count];
	}
	parts.push(newer.sub(taken + 1));
	const bytes = parts.join("");
	if (typeIs(base, "buffer")) return buffer.fromstring(bytes);
	// A wrong base of the same length could be split inside a character, and invalid UTF-8 cannot be stored.
	mustFit(typeIs(utf8.len(bytes)[0], "number"));
	return bytes;
}

function patchedByChoice(base: defined, [path, patches]: Choice): defined {
	const patch = patches.get(probe(base, path));
	mustFit(patch !== undefined);
	return isEmpty(patch) ? base : patched(base, patch);
}
