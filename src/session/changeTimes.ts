/**
 * Tracks the age of a session's oldest change that neither the record nor the log has, for `health()` and warnings. No
 * method yields.
 *
 * Invariant: each version of the data that goes to storage gets the time at which it was replaced. Only that one change
 * reads the clock, which keeps edits cheap.
 */
export class ChangeTimes {
	/** The data in the last collected generation, and in the last acknowledged one. */
	public collected?: object;
	public logged?: object;
	/** The latest data if it has gone to storage, so that the next change must call {@link record}. Otherwise false. */
	public watched: object | false;
	private readonly replacedAt = new WeakMap<object, number>();
	private firstChangeAt = math.huge;
	private recordedAt = math.huge;

	public constructor(
		private readonly clock: () => number,
		private readonly live: { readonly latest: object },
	) {
		this.watched = live.latest;
	}

	/** Call this when `data` goes to the record or the log. */
	public watch(data: object): void {
		if (data === this.live.latest) this.watched = data;
		// A commit delayed this version, so it is already outdated. The last recorded time is a safe lower bound for
		// when.
		else if (!this.replacedAt.has(data)) this.replacedAt.set(data, this.recordedAt);
	}

	/** Records that a change has just replaced the `watched` data. */
	public record(watched: object): void {
		this.recordedAt = this.clock();
		this.firstChangeAt = math.min(this.firstChangeAt, this.recordedAt);
		this.replacedAt.set(watched, this.recordedAt);
		this.watched = false;
	}

	/**
	 * Returns the time of the oldest change that is neither in the `saved` data nor in the log. Infinite if there is
	 * none.
	 */
	public unprotectedSince(saved: object): number {
		return math.max(this.outdatedAt(saved), this.outdatedAt(this.logged ?? saved));
	}

	private outdatedAt(data: object): number {
		// The stored data of a migrated profile was never the latest, so it has no time of its own.
		return data === this.live.latest ? math.huge : (this.replacedAt.get(data) ?? this.firstChangeAt);
	}
}
