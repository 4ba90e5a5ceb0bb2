//!native
//!optimize 2
import { bytesIn, commonBytes } from "../bytes";
import { ByteEdits, kindOf, Patch } from "../patchFormat";
import { composeMatches, Match } from "./match";
import { LEAST_GAIN } from "./weight";

/** The approximate JSON size of one number in a patch's `steps`. */
const STEP_BYTES = 3;
/** A shorter match takes more bytes in a patch than it saves. */
const SHORTEST = 12;
/** A match of this length ends the search for a longer one. */
const LONG = 128;
/** How far from the expected position a match is looked for, in bytes. */
const NEAR = 256;
/** How many times a match may be replaced by a longer one. */
const MAX_ROUNDS = 8;
/** How many searches of the whole base one comparison may make: its time stays linear in the size. */
const MAX_FAR_SEARCHES = 48;

/** Finds the byte ranges of `now` that occur in `base`, in order and without overlap. Greedy, not optimal. Pure. */
export function matchesOf(now: string, base: string): Array<Match> {
	const [newer, older] = [buffer.fromstring(now), buffer.fromstring(base)];
	const matches = new Array<Match>();
	const endShift = base.size() - now.size();
	let [at, done, shift] = [0, 0, 0];
	// The end of the last long match, and how far beyond it the whole base is searched next.
	let [anchored, patience, farSearches] = [0, LONG, 0];
	while (at + SHORTEST <= now.size()) {
		let from = at + shift;
		let count = commonBytes(newer, at, older, from);
		const byEnd = shift !== endShift ? commonBytes(newer, at, older, at + endShift) : 0;
		if (byEnd > count) [from, count] = [at + endShift, byEnd];
		if (count < LONG) {
			const isFar = at - anchored >= patience && farSearches < MAX_FAR_SEARCHES;
			if (isFar) [patience, farSearches] = [patience * 2, farSearches + 1];
			const start = isFar ? 0 : math.max(0, done + shift - NEAR);
			const window = isFar ? base : base.sub(start + 1, at + shift + NEAR + LONG);
			let hit: number | undefined = 0;
			for (let round = 0; round < MAX_ROUNDS && count < LONG && at + count < now.size(); round++) {
				hit = window.find(now.sub(at + 1, at + math.max(SHORTEST, count + 1)), hit + 1, true)[0];
				if (hit === undefined) break;
				from = start + hit - 1;
				count = commonBytes(newer, at, older, from);
			}
		}
		if (count < SHORTEST) {
			// Take longer steps through new content. A later match is extended backwards over any skipped bytes.
			at += SHORTEST + math.floor((at - done) / 4);
			continue;
		}
		while (at > done && from > 0 && buffer.readu8(newer, at - 1) === buffer.readu8(older, from - 1))
			[at, from, count] = [at - 1, from - 1, count + 1];
		matches.push({ at, from, count });
		done = at + count;
		if (count >= LONG) [anchored, patience] = [done, LONG];
		// A short, distant match is probably a coincidence, so it does not change the expected offset.
		if (count >= LONG / 4 || math.abs(from - at - shift) <= NEAR) shift = from - at;
		// Most edits are short, so the next match is likely to have begun by then.
		at = done + SHORTEST;
	}
	return matches;
}

function isInsideCharacter(text: string, at: number): boolean {
	const [byte = 0] = text.byte(at + 1);
	return byte >= 0x80 && byte < 0xc0;
}

function matchesIn([, , steps]: ByteEdits): Array<Match> {
	const matches = new Array<Match>();
	let [done, cursor] = [0, 0];
	for (const index of $range(0, steps.size() - 1, 3)) {
		const [at, from, count] = [done + steps[index], cursor + steps[index + 1], steps[index + 2]];
		matches.push({ at, from, count });
		[done, cursor] = [at + count, from + count];
	}
	return matches;
}

/**
 * Returns the patch that turns `base` into `now`, or undefined if they are equal. `patch` is the previous patch, from
 * `base` to `before`, which speeds up the search. Pure.
 */
export function patchOfBytes(now: string | buffer, base: unknown, before: unknown, patch?: Patch): Patch | undefined {
	if (type(now) !== type(base)) return now;
	const [newer, older] = [bytesIn(now)!, bytesIn(base)!];
	if (newer === older) return undefined;
	if (newer.size() <= LEAST_GAIN) return now;
	const isText = typeIs(now, "string");
	const parts = new Array<string>();
	const steps = new Array<number>();
	let [done, cursor] = [0, 0];
	const earlier = kindOf(patch) === "B" ? matchesIn((patch as readonly ["B", ByteEdits])[1]) : undefined;
	const matches =
		earlier !== undefined ? composeMatches(matchesOf(newer, bytesIn(before)!), earlier) : matchesOf(newer, older);
	for (const { at, from, count } of matches) {
		if (count < SHORTEST) continue;
		let [start, stop] = [at, at + count];
		// Align to UTF-8 character boundaries, which JSON requires.
		while (isText && start < stop && isInsideCharacter(newer, start)) start += 1;
		while (isText && start < stop && isInsideCharacter(newer, stop)) stop -= 1;
		parts.push(newer.sub(done + 1, start));
		steps.push(start - done, from + start - at - cursor, stop - start);
		[done, cursor] = [stop, from + stop - at];
	}
	parts.push(newer.sub(done + 1));
	const added = parts.join("");
	if (added.size() + STEP_BYTES * steps.size() + LEAST_GAIN >= newer.size()) return now;
	return ["B", [older.size(), isText ? added : buffer.fromstring(added), steps]];
}
