import { Decided, Outcome } from "../record/shape";

/** A decided transaction, with callbacks for the cleanup of its marker. */
interface Noted extends Decided {
	/** Called when an acknowledged write has removed its `Pending` from the record. */
	readonly onClean: () => void;
	/** Called instead if the profile closes first. */
	readonly onGivenUp: () => void;
}

function nobody(): void {}

/**
 * Tracks the decided transactions whose `Pending` may still be on a profile's record.
 *
 * Invariant (rule 6.3): every write of the profile passes these decisions to its transform, until a write that did so
 * is acknowledged.
 */
export class Decisions {
	/** The decisions for a write that begins now. The array is replaced, never changed in place. */
	public noted: ReadonlyArray<Noted> = [];

	/** Adds a decision. Exactly one of the callbacks is called, once. Does not yield. */
	public note(decided: Decided, onClean: () => void, onGivenUp: () => void): void {
		this.noted = [...this.noted, { ...decided, onClean, onGivenUp }];
	}

	/** Adds a decision that was read from another server's marker. It has no callbacks. Does not yield. */
	public find(id: string, outcome: Outcome): void {
		if (this.noted.some((each) => each.id === id)) return;
		this.note({ id, outcome }, nobody, nobody);
	}

	/** Removes the given decisions, because a write that applied them was acknowledged. Does not yield. */
	public seenClean(named: ReadonlyArray<Decided>): void {
		const seen = this.noted.filter((each) => named.includes(each));
		if (seen.isEmpty()) return;
		this.noted = this.noted.filter((each) => !seen.includes(each));
		for (const { onClean } of seen) onClean();
	}

	/**
	 * Calls every `onGivenUp`, because the profile has closed. The decisions stay, in case it is reacquired. Does not
	 * yield.
	 */
	public giveUp(): void {
		const left = this.noted;
		this.noted = left.map((each) => ({ ...each, onClean: nobody, onGivenUp: nobody }));
		for (const { onGivenUp } of left) onGivenUp();
	}
}
