import { RecordInfo } from "./backend";

/**
 * Remembers which run of a transform may have been stored, in case the response is lost. That is the last run that
 * returned a write, ignoring retries that ran on a stale cached value.
 */
export class PossibleWrite<D> {
	public decided?: D;
	private foundAt = -math.huge;

	/** Records a run that returned a write over the version `found`. Does not yield. */
	public note(decided: D, found: RecordInfo | undefined): void {
		const foundAt = found?.updatedTime;
		if (foundAt !== undefined && foundAt < this.foundAt) return;
		this.decided = decided;
		this.foundAt = foundAt ?? -math.huge;
	}
}
