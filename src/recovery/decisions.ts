import { Decided, Outcome } from "../record/shape";

/** A decided transaction, and who wants to know what becomes of it on this record. */
interface Noted extends Decided {
	/** An answered write has left nothing of it on the record. */
	readonly onClean: () => void;
	/** The profile was closed before that. */
	readonly onGivenUp: () => void;
}

function nobody(): void {}

/** The decided transactions that a profile's record may still carry: every write names them until one is answered. */
export class Decisions {
	/** The transactions that a write has to name if it begins now. The list is replaced only when it changes. */
	public noted: ReadonlyArray<Noted> = [];

	/** Adds one; one of the two callbacks is called once. Does not yield. */
	public note(decided: Decided, onClean: () => void, onGivenUp: () => void): void {
		this.noted = [...this.noted, { ...decided, onClean, onGivenUp }];
	}

	/** Adds one of another server, met on the record: nobody waits for it to go. Does not yield. */
	public find(id: string, outcome: Outcome): void {
		if (this.noted.some((each) => each.id === id)) return;
		this.note({ id, outcome }, nobody, nobody);
	}

	/** A write that named these was answered, and they have left the record. Does not yield. */
	public seenClean(named: ReadonlyArray<Decided>): void {
		const seen = this.noted.filter((each) => named.includes(each));
		if (seen.isEmpty()) return;
		this.noted = this.noted.filter((each) => !seen.includes(each));
		for (const { onClean } of seen) onClean();
	}

	/** The profile is closed, so nobody waits for its writes. If it is taken back, they still name these. Does not yield. */
	public giveUp(): void {
		const left = this.noted;
		this.noted = left.map((each) => ({ ...each, onClean: nobody, onGivenUp: nobody }));
		for (const { onGivenUp } of left) onGivenUp();
	}
}
