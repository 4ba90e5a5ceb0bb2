//!native
//!optimize 2
import { sameData } from "../../util/sameData";
import { patched } from "../applyPatch";
import { Choice, EMPTY, FieldPatches, Fields, isEmpty, isList, isOfFields, kindOf, List, Patch } from "../patchFormat";
import { pathToDifference, probe } from "../probe";
import { patchOfBytes } from "./byteDiff";
import { piecesByEnds } from "./listDiff";
import { patchOfList } from "./listPatch";
import { isHeavier, LEAST_GAIN, lighterOf } from "./weight";

// Not `export … from`: the compiler would put code above the directives, and Luau would ignore them.
export { patched };
export type { Patch } from "../patchFormat";

type Parts = Map<string, Patch | undefined>;

/**
 * Elements nested in more lists are stored in full: each list adds five levels to a patch, and JSON depth is limited.
 */
const MAX_LISTS = 4;

const hasFields = (value: unknown): boolean => type(value) === "table" && type(next(value as Fields)[0]) === "string";
const isDictionary = (value: unknown): boolean => hasFields(value) || isEmpty(value);
const wholeOf = (value: defined): Patch => (type(value) === "table" ? [value] : (value as Patch));

/**
 * Returns one patch that turns each of `bases` into `now`, or undefined if nothing differs. Fastest if old and new data
 * share their unchanged tables. Pure.
 *
 * To diff incrementally, pass earlier data as `before` and its patch for the same bases as `patch`. With one base and
 * no `patch`, `before` must equal the base.
 */
export function patchOf(
	now: defined,
	bases: ReadonlyArray<defined>,
	before = bases[0],
	patch?: Patch,
): Patch | undefined {
	if (bases.size() > 1) return patchOfAll(now, bases, patch !== undefined ? before : undefined, patch);
	return patchOfOne(now, bases[0], before, patch, 0);
}

function patchOfAll(now: defined, bases: List, before?: defined, patch?: Patch): Patch | undefined {
	const [first] = bases;
	if (bases.every((base) => rawequal(base, first))) return patchOfOne(now, first, before, patch, 0);
	if (hasFields(now)) {
		if (!bases.every(isDictionary)) return [now];
		const goesOn = hasFields(before) && (patch === undefined || isOfFields(patch));
		const earlier = goesOn ? (before as Fields) : undefined;
		return fieldsOfAll(
			now as Fields,
			bases as ReadonlyArray<Fields>,
			earlier,
			goesOn ? (patch as FieldPatches) : undefined,
		);
	}
	if (bases.every((base) => sameData(now, base))) return undefined;
	const areLists = isList(now) && bases.every(isList);
	const coarse: Patch = areLists ? [piecesByEnds(now as List, bases as ReadonlyArray<List>), true] : wholeOf(now);
	if (!isHeavier(coarse, LEAST_GAIN)) return coarse;
	return lighterOf(coarse, choiceOf(now, bases, before, kindOf(patch) !== undefined ? patch : undefined));
}

function fieldsOfAll(
	now: Fields,
	bases: ReadonlyArray<Fields>,
	before?: Fields,
	patch?: FieldPatches,
): Patch | undefined {
	const parts: Parts = new Map();
	for (const [name, value] of pairs(now)) {
		const [earlier, known] = [before?.get(name), patch?.get(name)];
		if (rawequal(earlier, value)) {
			if (known !== undefined) parts.set(name, known);
		} else if (!bases.every((base) => rawequal(base.get(name), value))) {
			const olds = bases.mapFiltered((base) => base.get(name));
			parts.set(name, olds.size() === bases.size() ? patchOfAll(value, olds, earlier, known) : wholeOf(value));
		}
	}
	for (const base of bases) for (const [name] of pairs(base)) if (!now.has(name)) parts.set(name, EMPTY);
	return parts.isEmpty() ? undefined : (parts as FieldPatches);
}

/** The part of a patch that is for this base. */
function branchOf(patch: Patch | undefined, base: defined): Patch | undefined {
	if (kindOf(patch) !== "C") return isEmpty(patch) ? undefined : patch;
	const [, [path, patches]] = patch as readonly ["C", Choice];
	return branchOf(patches.get(probe(base, path)), base);
}

/** Builds a `Choice` with a patch for each base, since offsets in a list, string or buffer fit only one base. */
function choiceOf(now: defined, bases: List, before?: defined, patch?: Patch): Patch {
	const [first] = bases;
	const other = bases.find((base) => !sameData(base, first));
	if (other === undefined) {
		const known = branchOf(patch, first);
		return patchOf(now, [first], known !== undefined ? before : first, known) ?? EMPTY;
	}
	const path = pathToDifference(first, other);
	if (path === undefined) return wholeOf(now);
	const traits = bases.map((base) => probe(base, path));
	const patches = new Map<string, Patch>();
	for (const trait of traits) {
		if (patches.has(trait)) continue;
		const alike = bases.filter((_, index) => traits[index] === trait);
		patches.set(trait, choiceOf(now, alike, before, patch));
	}
	const common = patches.get(traits[0])!;
	return traits.every((trait) => sameData(patches.get(trait), common)) ? common : ["C", [path, patches]];
}

/**
 * Diffs against a single base. This is the hot path: every log write runs it for nearly every changed profile. `lists`
 * is the number of enclosing lists.
 */
function patchOfOne(
	now: defined,
	base: defined | undefined,
	before: defined | undefined,
	patch: Patch | undefined,
	lists: number,
): Patch | undefined {
	if (rawequal(now, base)) return undefined;
	const kind = type(now);
	if (kind !== "table") {
		if (kind !== "string" && kind !== "buffer") return now as Patch;
		// Compare by content, because every update copies all buffers.
		return sameData(now, before) ? patch : patchOfBytes(now as string | buffer, base, before, patch);
	}
	if ((now as List).size() > 0 && isList(base)) {
		const diff = (item: defined, old: defined, earlier: defined, part?: Patch) =>
			patchOfOne(item, old, earlier, part, lists + 1);
		return patchOfList(now as List, base as List, before, patch, lists < MAX_LISTS ? diff : undefined);
	}
	// Patch an empty table too, since replacing it would drop what another tool adds to it (rule T2.5).
	if (isList(now) && isEmpty(base)) return [[{ I: now as List }], true];
	if (isList(base) && isEmpty(now)) return [[], true];
	// Without `before`, the previous patch only deleted the field, so it cannot be extended.
	const goesOn = before !== undefined && (patch === undefined || isOfFields(patch));
	const known = goesOn ? (patch as FieldPatches | undefined) : undefined;
	return patchOfTable(now as Fields, base, (goesOn ? before : base) as Fields, known, lists);
}

/** Like `patchOfOne`, for a dictionary. */
function patchOfTable(
	now: Fields,
	base: unknown,
	before: Fields,
	patch: FieldPatches | undefined,
	lists: number,
): Patch | undefined {
	if (!isDictionary(now) || !isDictionary(base)) return [now];
	const older = base as Fields;
	const parts = patch !== undefined ? (table.clone(patch) as Parts) : new Map();
	for (const [name, value] of pairs(now)) {
		const earlier = before.get(name);
		// Nearly all fields are unchanged. `rawequal` is faster than ===, which checks metatables.
		if (rawequal(earlier, value)) continue;
		parts.set(name, patchOfOne(value, older.get(name), earlier, patch?.get(name), lists));
	}
	for (const [name] of pairs(before)) if (!now.has(name)) parts.set(name, older.has(name) ? EMPTY : undefined);
	return parts.isEmpty() ? undefined : (parts as FieldPatches);
}
