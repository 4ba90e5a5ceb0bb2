import { RecordInfo } from "./backend";

/**
 * What the run of a transform has decided whose write is stored, for when its answer gets lost. That is the last one which
 * wanted to write, but for the runs of later tries on an outdated copy.
 */
export class LandedRun<D> {
	public decided?: D;
	private foundAt = -math.huge;

	/** A run wants to write over the version `found`. Does not yield. */
	public note(decided: D, found: RecordInfo | undefined): void {
		const foundAt = found?.updatedTime;
		if (foundAt !== undefined && foundAt < this.foundAt) return;
		this.decided = decided;
		this.foundAt = foundAt ?? -math.huge;
	}
}
