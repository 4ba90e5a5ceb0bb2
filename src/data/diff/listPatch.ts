//!native
//!optimize 2
import { sameData } from "../../util/sameData";
import { FinePiece, Kept, kindOf, List, Patch, Piece, piecesOf } from "../patchFormat";
import { identicalRuns } from "./listDiff";
import { composeMatches, Match } from "./match";
import { withOrigins } from "./origins";
import { isHeavier, LEAST_GAIN, lighterOf, PIECE_BYTES, weightOf } from "./weight";

/** Makes the patch for one element, as `patchOf` does. */
type ElementDiff = (now: defined, base: defined, before: defined, patch?: Patch) => Patch | undefined;

/** Patches in the older form 1 are recomputed up to this size. That is fast, and detects when form 2 pays off. */
const SMALL_BYTES = 4 * LEAST_GAIN;
/** The bytes that a `FinePatch` saves on a single kept element. */
const SINGLE_GAIN = 4;

/** Decodes a list's patch into matches. Returns undefined if the next patch should be computed from scratch. */
function matchesIn(patch: Patch | undefined): Array<Match> | undefined {
	const isFine = kindOf(patch) === "L";
	if (!isFine && !(typeIs(patch, "table") && (patch as List)[1] === true && isHeavier(patch, SMALL_BYTES)))
		return undefined;
	const matches = new Array<Match>();
	let at = 0;
	for (const piece of piecesOf(patch!)!) {
		if (typeIs(piece, "number")) matches.push({ at: at++, from: piece, count: 1 });
		else if ("I" in piece) at += piece.I.size();
		else if ("P" in piece) {
			let from = piece.F;
			for (const part of piece.P) matches.push({ at: at++, from: from++, count: 1, patch: part });
		} else {
			matches.push({ at, from: piece[0], count: piece[1] });
			at += piece[1];
		}
	}
	return matches;
}

/**
 * Encodes matches as a patch, with the rest of `now` as insertions. Returns a `FinePatch` only if an element is
 * patched, or many kept elements are isolated.
 */
function patchBy(matches: ReadonlyArray<Match>, now: List, base: List, diff?: ElementDiff): Patch {
	const pieces = new Array<Exclude<FinePiece, number>>();
	// The last piece, while the next match can still join it.
	let kept: [number, number] | undefined;
	let parts: Array<Patch> | undefined;
	let [done, cursor, hasParts] = [0, 0, false];
	for (const { at, from, count, patch, before } of matches) {
		const part = before !== undefined ? diff!(now[at], base[from], before, patch) : patch;
		const isFirstPart = part !== undefined && patch === undefined;
		if (isFirstPart && !isHeavier(now[at], weightOf(part) + PIECE_BYTES)) continue;
		if (at > done) pieces.push({ I: now.move(done, at - 1, 0, []) });
		if (at > done || from !== cursor) [kept, parts] = [undefined, undefined];
		if (part === undefined) {
			if (kept !== undefined) kept[1] += count;
			else pieces.push((kept = [from, count]));
			parts = undefined;
		} else {
			if (parts !== undefined) parts.push(part);
			else pieces.push({ F: from, P: (parts = [part]) });
			[kept, hasParts] = [undefined, true];
		}
		[done, cursor] = [at + count, from + count];
	}
	if (done < now.size()) pieces.push({ I: now.move(done, now.size() - 1, 0, []) });
	const fine: Array<FinePiece> = table.clone(pieces);
	let gain = 0;
	for (const index of $range(0, pieces.size() - 1)) {
		const [from, count] = pieces[index] as Kept;
		if (count !== 1) continue;
		fine[index] = from;
		gain += SINGLE_GAIN;
	}
	if (hasParts || gain > LEAST_GAIN) return ["L", [base.size(), fine]];
	const plain = pieces as Array<Piece>;
	return [plain, true];
}

/**
 * Returns the patch that turns `base` into `now`, or undefined if they are equal. `patch` is the previous patch, from
 * `base` to `before`. Without `diff`, changed elements are stored in full. Pure.
 */
export function patchOfList(
	now: List,
	base: List,
	before: unknown,
	patch?: Patch,
	diff?: ElementDiff,
): Patch | undefined {
	const earlier = diff !== undefined ? matchesIn(patch) : undefined;
	if (earlier !== undefined) {
		const recent = withOrigins(identicalRuns(now, before as List), now, before as List);
		return patchBy(composeMatches(recent, earlier), now, base, diff);
	}
	if (now.size() === base.size() && sameData(now, base)) return undefined;
	const runs = identicalRuns(now, base);
	const coarse = patchBy(runs, now, base);
	if (diff === undefined || !isHeavier(coarse, LEAST_GAIN)) return coarse;
	return lighterOf(coarse, patchBy(withOrigins(runs, now, base), now, base, diff));
}
