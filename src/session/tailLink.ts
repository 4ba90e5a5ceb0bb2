import { TailSlot, TailSource } from "../tails/slots";
import { Tails } from "../tails/tails";

/** One session's place in its server's generations. While the driver keeps no tails, nothing is covered or waits. */
export class TailLink {
	private joined?: { readonly tails: Tails; readonly slot: TailSlot };

	public constructor(
		private readonly driver: string,
		private readonly key: string,
		private readonly source: TailSource,
	) {}

	/** From now on generations have the session's tail. Does not yield. */
	public join(tails: Tails | undefined): void {
		if (tails !== undefined) this.joined ??= { tails, slot: new TailSlot(this.driver, this.key, this.source) };
		this.touch();
	}

	public leave(): void {
		this.joined?.tails.leave(this.joined.slot);
		this.joined = undefined;
	}

	/** The tail may have changed. Does not yield. */
	public touch(hasNewData = false): void {
		const { joined } = this;
		joined?.tails.touch(joined.slot, hasNewData);
	}

	public isCovered(): boolean {
		return this.joined?.tails.covers(this.joined.slot) === true;
	}

	/** Whether an answered generation has the session's stable data. */
	public isWritten(): boolean {
		return this.joined?.slot.isAhead() === false;
	}

	/** Whether the last answered generation has a bequest of the session. */
	public hasBequeathed(): boolean {
		return this.joined?.slot.confirmed?.tail.N !== undefined;
	}

	/** Yields as `Tails.writeAhead`. Returns which data may go to the record: those of now, or of the last generation. */
	public writeAhead(needsNew: boolean): "current" | "confirmed" {
		if (this.joined === undefined) return "current";
		const { tails, slot } = this.joined;
		// Data as they were loaded fit every generation.
		if (slot.version === 0) return "current";
		return tails.writeAhead(needsNew, slot) && !tails.isCurrent(slot) ? "confirmed" : "current";
	}

	/** Asks for a generation if the last one lacks the session's data. Does not yield. */
	public startWritingAhead(): void {
		if (this.joined?.slot.isAhead() === true) this.joined.tails.catchUp();
	}

	/** As `Tails.retryAfterOutage`. */
	public retryAfterOutage(): void {
		this.joined?.tails.retryAfterOutage();
	}

	/** As {@link writeAhead} for a trade, also if no other profile has changed: its write may be aborted unstored. */
	public writeAheadOfTrade(): void {
		const { joined } = this;
		joined?.tails.writeAhead(true, joined.slot.isAhead() ? undefined : joined.slot);
	}

	/** As `Tails.reserveMark`. Does not yield. */
	public reserveMark(bytes: number): boolean {
		return this.joined?.tails.reserveMark(this.joined.slot, bytes) === true;
	}

	/** Yields until other servers can read the mark. Returns false if that takes too long, or the session ends. */
	public writeMark(): boolean {
		const { joined } = this;
		return joined !== undefined && joined.tails.writeMark(joined.slot) && this.joined === joined;
	}
}
