/** Counters for per-minute limits, with fixed windows: all reset every 60 s of virtual time. */
export class MinuteCounter {
	private minute = 0;
	private counts = new Map<string, number>();

	public constructor(private readonly now: () => number) {}

	/** Adds `amount` to the counter `what` and returns true, unless that would exceed `limit`. */
	public take(what: string, limit: number, amount = 1): boolean {
		const count = this.countOf(what) + amount;
		if (count > limit) return false;
		this.counts.set(what, count);
		return true;
	}

	/** What was counted for `what` in this minute. */
	public countOf(what: string): number {
		const minute = math.floor(this.now() / 60);
		if (minute !== this.minute) {
			this.minute = minute;
			this.counts = new Map();
		}
		return this.counts.get(what) ?? 0;
	}
}
