import { MarkerStore } from "../recovery/markerStore";

/**
 * Removes a transaction's marker, the key that holds its outcome, once no record needs it.
 *
 * Invariant: the marker is removed only after its write is acknowledged, and every participant's record is known to
 * have applied or dropped its prepared data (`Pending`). Otherwise the marker's few bytes stay forever (rule 6.2).
 */
export class Cleanup {
	private isDecided = false;

	/**
	 * @param left The number of participants and messages that must be confirmed free of the transaction before its
	 * marker is removed.
	 */
	public constructor(
		private readonly markers: MarkerStore,
		private readonly id: string,
		private left: number,
	) {}

	/** Call this when the marker's write is acknowledged. May yield. */
	public decided(): void {
		this.isDecided = true;
		this.removeIfDone();
	}

	/** Call this when one record is known to have no `Pending` or message of the transaction. May yield. */
	public seenClean(): void {
		this.left -= 1;
		this.removeIfDone();
	}

	private removeIfDone(): void {
		if (this.isDecided && this.left === 0) this.markers.remove(this.id);
	}
}
