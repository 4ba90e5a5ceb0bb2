import { TailSlot, TailSource } from "../tails/slots";
import { Tails } from "../tails/tails";

/**
 * Connects one session to the server's write-ahead log. Until {@link join} gets a log, no method waits and no change
 * counts as protected.
 */
export class TailLink {
	private joined?: { readonly tails: Tails; readonly slot: TailSlot };

	public constructor(
		private readonly driver: string,
		private readonly key: string,
		private readonly source: TailSource,
	) {}

	/** Includes the session's unsaved changes in all later log generations. Does not yield. */
	public join(tails: Tails | undefined): void {
		if (tails !== undefined) this.joined ??= { tails, slot: new TailSlot(this.driver, this.key, this.source) };
		this.touch();
	}

	public leave(): void {
		this.joined?.tails.leave(this.joined.slot);
		this.joined = undefined;
	}

	/** Makes the next log write collect this session's changes again. Does not yield. */
	public touch(hasNewData = false): void {
		const { joined } = this;
		joined?.tails.touch(joined.slot, hasNewData);
	}

	public isCovered(): boolean {
		return this.joined?.tails.covers(this.joined.slot) === true;
	}

	/** Returns true if an acknowledged log generation has all the data that the session may store. */
	public isWritten(): boolean {
		return this.joined?.slot.isAhead() === false;
	}

	/** Returns true if the last acknowledged log generation has this session's data for a redo record. */
	public hasLoggedRedoPart(): boolean {
		return this.joined?.slot.confirmed?.tail.N !== undefined;
	}

	/**
	 * Yields until the log has the server's changes so far, since a save must not be newer than the log. Returns which
	 * data the save may store: the current data, or that of the last log generation.
	 */
	public writeAhead(needsNew: boolean): "current" | "confirmed" {
		if (this.joined === undefined) return "current";
		const { tails, slot } = this.joined;
		// Data that is unchanged since the load cannot be half of a transfer, so its save need not wait for the log.
		if (slot.version === 0) return "current";
		return tails.writeAhead(needsNew, slot) && !tails.isCurrent(slot) ? "confirmed" : "current";
	}

	/** Requests a log generation if the last one lacks the session's current data. Does not yield. */
	public startWritingAhead(): void {
		if (this.joined?.slot.isAhead() === true) this.joined.tails.catchUp();
	}

	/**
	 * Retries a failing log at once. Call this when the record accepts writes again after an outage, since it may now
	 * be newer than the log.
	 */
	public retryAfterOutage(): void {
		this.joined?.tails.retryAfterOutage();
	}

	/**
	 * Waits until the log has the session's data, before a commit's first write. This is needed even if no other
	 * profile has changed, because that write may never be stored.
	 */
	public writeAheadOfTrade(): void {
		const { joined } = this;
		joined?.tails.writeAhead(true, joined.slot.isAhead() ? undefined : joined.slot);
	}

	/**
	 * Reserves `bytes` in the primary log for the session's release. Returns false if there is no room. Does not yield.
	 */
	public reserveMark(bytes: number): boolean {
		return this.joined?.tails.reserveMark(this.joined.slot, bytes) === true;
	}

	/**
	 * Yields until other servers can read the logged release. Returns false after a timeout, or if the session ends.
	 */
	public writeMark(): boolean {
		const { joined } = this;
		return joined !== undefined && joined.tails.writeMark(joined.slot) && this.joined === joined;
	}
}
