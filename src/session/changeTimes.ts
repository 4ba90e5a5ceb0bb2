/**
 * Tracks the age of a session's oldest change that neither the record nor the log has, for `health()` and warnings. No
 * method yields.
 *
 * Invariant: each version of the data that goes to storage gets the time at which it was replaced. Only that one change
 * reads the clock, which keeps edits cheap.
 */
export class ChangeTimes {
	/** The session's data as last collected for a log generation. `logged` is its data in the last acknowledged one. */
	public collected?: object;
	public logged?: object;
	/**
	 * The session's latest data if a save or the log has taken it, so that the next change must call {@link record}.
	 * Otherwise false.
	 */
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
		// This data waited for a commit and has been replaced since, at an unknown time. Use the last recorded time,
		// which can only overstate the age of the unsaved changes.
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
		// The data of a migrated profile differs from its record from the start, without any edit, so no time was
		// recorded for that change.
		return data === this.live.latest ? math.huge : (this.replacedAt.get(data) ?? this.firstChangeAt);
	}
}
