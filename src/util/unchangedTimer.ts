import { Platform } from "../platform/platform";

/** Measures how long a value, such as a lock, has stayed the same. Uses only this server's clock, to avoid skew. */
export class UnchangedTimer {
	private seen?: { readonly id: string | number; readonly at: number };

	public constructor(private readonly platform: Pick<Platform, "clock">) {}

	/** Returns the seconds since `id` last changed, or 0 for a new `id`. Does not yield. */
	public secondsOf(id: string | number): number {
		const now = this.platform.clock();
		if (this.seen?.id !== id) this.seen = { id, at: now };
		return now - this.seen.at;
	}
}
