import { perPlatform } from "../frontEnd/entry";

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
