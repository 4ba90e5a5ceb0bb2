/** A session's data in one write of the write-ahead log: that of its tail, and of its part of a redo record. */
interface Logged {
	readonly data?: object;
	readonly redone?: object;
}

/**
 * Tracks the age of a session's oldest change that neither the record nor the log has, for `health()` and warnings. No
 * method yields.
 *
 * Invariant: for each version of the data that went to the record or the log, or may go there after a commit,
 * `replacedAt` gets the time of the next change. Other changes do not read the clock, which keeps edits cheap.
 */
export class ChangeTimes {
	/** The session's data in the newest write of the write-ahead log. `logged` is that of the last acknowledged one. */
	private collected: Logged = {};
	private logged: Logged = {};
	/**
	 * The session's latest data once it has been sent to the DataStore or the log, and false before that. The change
	 * that replaces it is the first unsaved one, so it must call {@link record} to store its time.
	 */
	public watched: object | false;
	private readonly replacedAt = new WeakMap<object, number>();
	private firstChangeAt = math.huge;

	public constructor(
		private readonly clock: () => number,
		private readonly live: { readonly latest: object },
	) {
		this.watched = live.latest;
	}

	/** Call this when `data` goes to the record or the log. */
	public watch(data: object): void {
		if (data === this.live.latest) this.watched = data;
	}

	/** Call this when the log collects the session's `data`, and `redone` for a redo record. */
	public collect(data: object, redone: object | undefined): void {
		this.collected = { data, redone };
		this.watch(redone ?? data);
	}

	/** Call this when the log has acknowledged what it last collected. */
	public confirm(): void {
		this.logged = this.collected;
	}

	/** Records that a change has just replaced `data`. */
	public record(data: object): void {
		const now = this.clock();
		this.firstChangeAt = math.min(this.firstChangeAt, now);
		this.replacedAt.set(data, now);
		this.watched = false;
	}

	/**
	 * Returns the time of the oldest change that is neither in the `saved` data nor in the log. Infinite if there is
	 * none. The log's redo record counts only with `isRedoValid`.
	 */
	public unprotectedSince(saved: object, isRedoValid: boolean): number {
		const { data = saved, redone = data } = this.logged;
		return math.max(this.outdatedAt(saved), this.outdatedAt(isRedoValid ? redone : data));
	}

	private outdatedAt(data: object): number {
		// If the load migrated the data, the stored version was never `latest` and so is not in `replacedAt`. Use the
		// time of the session's first change then.
		return data === this.live.latest ? math.huge : (this.replacedAt.get(data) ?? this.firstChangeAt);
	}
}
