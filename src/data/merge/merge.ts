import { sameData } from "../../util/sameData";
import { patched } from "../applyPatch";
import { FieldPatches, Fields, isEmpty, isList, isOfFields, kindOf, List, Patch, piecesOf } from "../patchFormat";
import { alignmentOf, ListPrint } from "./alignment";
import { checksumOf, KnownChecksums } from "./checksum";
import { elementsOf, Fingerprint, fingerprintOf, forEachPositional, replacedBy, touchedBy } from "./fingerprint";

/** The result of {@link merged}. */
export interface Merged {
	readonly data: defined;
	/** True if the patch and the edit may have changed the same value, so that one of the two changes is lost. */
	readonly hasConflict: boolean;
}

/** Applies one patch to data that differs from its base. */
class Merger {
	public hasConflict = false;
	/** The entries of the fingerprint, by the part of the patch that they belong to. */
	private readonly lists = new Map<Patch, ListPrint>();
	private readonly texts = new Map<Patch, number>();

	public constructor(
		patch: Patch,
		fingerprint: Fingerprint,
		private readonly known: KnownChecksums,
	) {
		let cursor = 1;
		forEachPositional(undefined, patch, (_, part) => {
			const first = fingerprint[cursor++];
			if (kindOf(part) === "B") return this.texts.set(part, first);
			const pieces = piecesOf(part)!;
			const touched = touchedBy(pieces, first)?.map((at) => ({ at, checksum: fingerprint[cursor++] }));
			this.lists.set(part, { pieces, size: first, touched });
		});
	}

	public apply(value: defined | undefined, patch: Patch): defined | undefined {
		if (piecesOf(patch) !== undefined) {
			const fits = value === undefined || isList(value) || isEmpty(value);
			return fits ? this.applyToList(elementsOf(value), patch) : this.keep(value);
		}
		if (kindOf(patch) === "B" && checksumOf(value, this.known) !== this.texts.get(patch)) return this.keep(value);
		if (!isOfFields(patch)) return patched(value!, patch);
		if (!typeIs(value, "table") || isList(value)) return this.keep(value);
		const fields = table.clone(value as Fields) as Map<string, defined | undefined>;
		for (const [name, part] of patch as FieldPatches)
			fields.set(name, isEmpty(part) ? undefined : this.apply(fields.get(name), part));
		return fields;
	}

	/** Keeps an edited value that its patch no longer fits. The patch holds too little to restore that value. */
	private keep(value: defined | undefined): defined | undefined {
		this.hasConflict = true;
		return value;
	}

	private applyToList(list: List, patch: Patch): List {
		const { pieces, slots, added, hasConflict } = alignmentOf(list, this.lists.get(patch)!, this.known);
		this.hasConflict ||= hasConflict;
		const result = new Array<defined>();
		const append = (elements: List): unknown => elements.move(0, elements.size() - 1, result.size(), result);
		for (const piece of pieces) {
			if (typeIs(piece, "number")) append(slots[piece]);
			else if ("I" in piece) append(piece.I);
			else if ("P" in piece)
				piece.P.forEach((part, index) => append(slots[piece.F + index].map((each) => this.apply(each, part)!)));
			else for (const at of $range(piece[0], piece[0] + piece[1] - 1)) append(slots[at]);
		}
		append(added);
		return result;
	}
}

/**
 * Applies `patch` to `data`, which a tool outside Baton may have edited since `fingerprint` was taken. The result has
 * the changes of both. If both have changed one value, the patch wins wherever it has the whole value (rule T2.5). Pure.
 */
export function merged(data: defined, patch: Patch, fingerprint: Fingerprint): Merged {
	const known: KnownChecksums = new Map();
	if (sameData(fingerprintOf(data, patch, known), fingerprint))
		return { data: patched(data, patch), hasConflict: false };
	const merger = new Merger(patch, fingerprint, known);
	const result = merger.apply(data, patch)!;
	return { data: result, hasConflict: merger.hasConflict || replacedBy(data, patch, known) !== fingerprint[0] };
}
