/**
 * Tracks the age of a session's oldest change that neither the record nor the log has, for `health()` and warnings. No
 * method yields.
 *
 * Invariant: for each version of the data that went to the record or the log, `replacedAt` gets the time of the next
 * change. Other changes do not read the clock, which keeps edits cheap.
 */
export class ChangeTimes {
	/** The session's data in the newest write of the write-ahead log. `logged` is that of the last acknowledged one. */
	public collected?: object;
	public logged?: object;
	/**
	 * The session's latest data once it has been sent to the DataStore or the log, and false before that. The change
	 * that replaces it is the first unsaved one, so it must call {@link record} to store its time.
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
		// `data` waited for a commit, and a later change has already replaced it at an unknown time. Use the last
		// recorded time, which can only overstate the age of the unsaved changes.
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
		// If the load migrated the data, the stored version was never `latest` and so is not in `replacedAt`. Use the
		// time of the session's first change then.
		return data === this.live.latest ? math.huge : (this.replacedAt.get(data) ?? this.firstChangeAt);
	}
}
