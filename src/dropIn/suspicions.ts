import { perPlatform, sameData } from "../frontEnd/entry";
import { distance, sizeOf, stemsFrom } from "./likeness";

/** Play takes a smaller change of a number back all the time. */
const LEAST_TELLING = 10;
/** Seconds within which a loop of the game puts an item back, and a player hardly finds an equal one. */
const SOON_SECONDS = 10;

/** What one change of a field says about the commit before it. */
export const EVIDENCE = {
	/** It goes on from what the commit has made. */
	holds: -3,
	/** Play looks just like an overwrite here, as when one potion is used up. */
	none: 0,
	/** A gain is gone, which spending explains too. */
	weak: 1,
	/** Play hardly does this. */
	strong: 3,
} as const;

/** What the first change of a value says, `seconds` after its commit, if play may have made it. Pure. */
export function evidenceOf(
	{ before, after, seen }: Record<"before" | "after" | "seen", unknown>,
	now: unknown,
	seconds: number,
): number {
	const isSoon = seconds < SOON_SECONDS;
	if (!stemsFrom(now, before, seen)) return EVIDENCE.holds;
	if (typeIs(before, "number") && typeIs(seen, "number")) {
		// Later commits may have taken most of it back.
		if (distance(seen, before) < math.max(LEAST_TELLING, distance(after, before))) return EVIDENCE.none;
		return seen < before ? EVIDENCE.strong : EVIDENCE.weak;
	}
	if (!typeIs(before, "table")) return seen === undefined && isSoon ? EVIDENCE.weak : EVIDENCE.none;
	const hasMovedOn = !sameData(now, before);
	if (sizeOf(seen) > sizeOf(before)) return hasMovedOn ? EVIDENCE.weak : EVIDENCE.none;
	return hasMovedOn || isSoon ? EVIDENCE.strong : EVIDENCE.weak;
}

/**
 * Tells overwrites from play that looks like them. A copy outside `Data` undoes every call of a function, and play only now and
 * then, so the evidence of all players of a server is added up.
 */
class Suspicions {
	private readonly sums = new Map<string, number>();

	/** `subject` names a function and a field. Returns whether it is time to warn. */
	public add(subject: string, evidence: number): boolean {
		const sum = (this.sums.get(subject) ?? 0) + evidence;
		this.sums.set(subject, sum);
		return sum >= EVIDENCE.strong;
	}
}

export const suspicionsOf = perPlatform(() => new Suspicions());
