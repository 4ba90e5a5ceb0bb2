import { DecidedTx, TxOutcome } from "../record/shape";

/**
 * A transaction's outcome, with callbacks that tell its coordinator when this record no longer needs the marker, the
 * key in which that outcome is stored.
 */
interface Noted extends DecidedTx {
	/** Called when an acknowledged write has applied or dropped the transaction's prepared data. */
	readonly onClean: () => void;
	/** Called instead of `onClean` if the profile closes before that write. */
	readonly onGivenUp: () => void;
}

function nobody(): void {}

/**
 * Tracks the decided transactions whose prepared data may still be in a profile's record.
 *
 * Invariant: every write of the profile applies these decisions, until one that did so is acknowledged (rule 6.3).
 */
export class Decisions {
	/** The outcomes that the profile's next write must apply. The array is replaced, never changed in place. */
	public noted: ReadonlyArray<Noted> = [];

	/** Adds a decision. Exactly one of the callbacks is called, once. Does not yield. */
	public note(decided: DecidedTx, onClean: () => void, onGivenUp: () => void): void {
		this.noted = [...this.noted, { ...decided, onClean, onGivenUp }];
	}

	/** Adds the outcome of another server's transaction, which needs no callbacks. Does not yield. */
	public find(id: string, outcome: TxOutcome): void {
		if (this.noted.some((each) => each.id === id)) return;
		this.note({ id, outcome }, nobody, nobody);
	}

	/** Removes the given decisions, because a write that applied them was acknowledged. Does not yield. */
	public seenClean(named: ReadonlyArray<DecidedTx>): void {
		const seen = this.noted.filter((each) => named.includes(each));
		if (seen.isEmpty()) return;
		this.noted = this.noted.filter((each) => !seen.includes(each));
		for (const { onClean } of seen) onClean();
	}

	/**
	 * Calls every `onGivenUp`, because the profile has closed. The outcomes are kept without their callbacks, in case
	 * this server resumes the session and writes the record again. Does not yield.
	 */
	public giveUp(): void {
		const left = this.noted;
		this.noted = left.map((each) => ({ ...each, onClean: nobody, onGivenUp: nobody }));
		for (const { onGivenUp } of left) onGivenUp();
	}
}
