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

	/** Adds the session's tail to all later generations. Does not yield. */
	public join(tails: Tails | undefined): void {
		if (tails !== undefined) this.joined ??= { tails, slot: new TailSlot(this.driver, this.key, this.source) };
		this.touch();
	}

	public leave(): void {
		this.joined?.tails.leave(this.joined.slot);
		this.joined = undefined;
	}

	/** Marks the tail for collection. Does not yield. */
	public touch(hasNewData = false): void {
		const { joined } = this;
		joined?.tails.touch(joined.slot, hasNewData);
	}

	public isCovered(): boolean {
		return this.joined?.tails.covers(this.joined.slot) === true;
	}

	/** Returns true if an acknowledged generation has the session's stable data. */
	public isWritten(): boolean {
		return this.joined?.slot.isAhead() === false;
	}

	/** Returns true if the last acknowledged generation has a redo part of this session. */
	public hasLoggedRedoPart(): boolean {
		return this.joined?.slot.confirmed?.tail.N !== undefined;
	}

	/**
	 * Yields like `Tails.writeAhead`. Returns which data a save may store: the current data, or that of the last
	 * generation.
	 */
	public writeAhead(needsNew: boolean): "current" | "confirmed" {
		if (this.joined === undefined) return "current";
		const { tails, slot } = this.joined;
		// Data that is unchanged since the load is consistent with every generation.
		if (slot.version === 0) return "current";
		return tails.writeAhead(needsNew, slot) && !tails.isCurrent(slot) ? "confirmed" : "current";
	}

	/** Requests a generation if the last one lacks the session's data. Does not yield. */
	public startWritingAhead(): void {
		if (this.joined?.slot.isAhead() === true) this.joined.tails.catchUp();
	}

	/** See `Tails.retryAfterOutage`. */
	public retryAfterOutage(): void {
		this.joined?.tails.retryAfterOutage();
	}

	/**
	 * Waits for a generation before a commit's first write, even if no other profile has changed. That write may never
	 * be stored.
	 */
	public writeAheadOfTrade(): void {
		const { joined } = this;
		joined?.tails.writeAhead(true, joined.slot.isAhead() ? undefined : joined.slot);
	}

	/** See `Tails.reserveMark`. Does not yield. */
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
