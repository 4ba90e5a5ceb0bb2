import { FinePiece, List } from "../patchFormat";
import { checksumOf, KnownChecksums } from "./checksum";
import { touchedBy } from "./fingerprint";

/** An element of the base that a patch changes, removes or repeats. */
interface Touched {
	readonly at: number;
	readonly checksum: number;
}

/** A list's patch, and what the fingerprint says about its base. */
export interface ListPrint {
	readonly pieces: ReadonlyArray<FinePiece>;
	readonly size: number;
	/** In ascending order. Undefined if there are too many. */
	readonly touched?: ReadonlyArray<Touched>;
}

/** How the elements of an edited list correspond to those of a patch's base. */
export interface Alignment {
	/** The patch to apply to `slots`. */
	readonly pieces: ReadonlyArray<FinePiece>;
	/** For each position of the base, the elements that stand for it: none if the edit has removed it. */
	readonly slots: ReadonlyArray<List>;
	/** The elements that are in no slot. The edit has added them. */
	readonly added: List;
	/** True if the edit may have changed or removed an element that the patch touches. */
	readonly hasConflict: boolean;
}

function lengthOf(piece: FinePiece): number {
	if (typeIs(piece, "number")) return 1;
	return "I" in piece ? piece.I.size() : "P" in piece ? piece.P.size() : piece[1];
}

/** Returns true if a patch only changes elements where they are. Pure. */
function isInPlace({ pieces, size }: ListPrint): boolean {
	let length = 0;
	for (const piece of pieces) {
		const from = typeIs(piece, "number") ? piece : "I" in piece ? length : "P" in piece ? piece.F : piece[0];
		if (from !== length) return false;
		length += lengthOf(piece);
	}
	return length === size;
}

/**
 * A patch stores a few short elements again if that is smaller than keeping them. Returns one that keeps them instead,
 * so that an edit of those is no conflict. Pure.
 */
function withoutCopies(print: ListPrint, isFixed: boolean, known: KnownChecksums): ListPrint {
	const { size, touched } = print;
	if (touched === undefined) return print;
	const [pieces, unused] = [new Array<FinePiece>(), [...touched]];
	let length = 0;
	for (const piece of print.pieces) {
		if (typeIs(piece, "number") || !("I" in piece)) pieces.push(piece);
		else {
			piece.I.forEach((element, index) => {
				const sum = typeIs(element, "table") ? undefined : checksumOf(element, known);
				const copy = unused.findIndex(
					({ at, checksum }) => checksum === sum && (!isFixed || at === length + index),
				);
				pieces.push(copy >= 0 ? unused.remove(copy)!.at : { I: [element] });
			});
		}
		length += lengthOf(piece);
	}
	const still = touchedBy(pieces, size)!;
	return { pieces, size, touched: touched.filter(({ at }) => still.includes(at)) };
}

/** Finds the touched elements in `list` by their checksums. Returns their positions there, by those in the base. */
function placesOf(
	list: List,
	touched: ReadonlyArray<Touched>,
	isFixed: boolean,
	known: KnownChecksums,
): Map<number, number> {
	const checksums = list.map((each) => checksumOf(each, known));
	const places = new Map<number, number>();
	let shift = 0;
	for (const { at, checksum } of touched) {
		const matches = checksums.mapFiltered((each, place) => (each === checksum ? place : undefined));
		if (matches.isEmpty()) continue;
		const distance = (place: number): number => math.abs(place - at - shift);
		const place = matches.reduce((best, each) => (distance(each) < distance(best) ? each : best));
		// In a list of counters or slots, an equal value elsewhere does not show that anything has moved.
		const isCommon = matches.size() > 1 || typeIs(list[place], "number") || typeIs(list[place], "boolean");
		if (isFixed && isCommon && place !== at) continue;
		places.set(at, place);
		checksums[place] = -1;
		shift = place - at;
	}
	return places;
}

/** Matches the elements of `list`, which a tool may have edited, with those of its patch's base. Pure. */
export function alignmentOf(list: List, stored: ListPrint, known: KnownChecksums): Alignment {
	const { size } = stored;
	// If nothing shows that elements have moved, positions may have a meaning, as in a list of counters.
	const isFixed = list.size() === size && isInPlace(stored);
	const { pieces, touched = [] } = withoutCopies(stored, isFixed, known);
	const places = placesOf(list, touched, isFixed, known);
	const hasChecksums = stored.touched !== undefined;
	const taken = new Set([...places].map(([, place]) => place));
	const slots = new Array<List>();
	let [cursor, shift] = [0, 0];
	for (const at of $range(0, size - 1)) {
		// The elements before the next one that was found belong to the positions before that one.
		const following = touched.find((each) => each.at >= at && places.has(each.at))?.at ?? size;
		const limit = places.get(following) ?? list.size();
		const isTouched = touched.some((each) => each.at === at);
		const slot = new Array<defined>();
		slots.push(slot);
		if (following === at) {
			slot.push(list[limit]);
			shift = limit - at;
			continue;
		}
		// A touched element that was not found was removed if this part of the list has shrunk, and otherwise changed.
		if (isTouched && limit - following < shift) continue;
		const takesRest = hasChecksums && !isTouched && at + 1 === following;
		for (; cursor < limit && (takesRest || slot.isEmpty()); cursor++)
			if (!taken.has(cursor)) slot.push(list[cursor]);
	}
	const added = list.filter((_, place) => place >= cursor && !taken.has(place));
	return { pieces, slots, added, hasConflict: hasChecksums ? places.size() < touched.size() : list.size() !== size };
}
