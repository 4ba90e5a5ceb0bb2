/**
 * Remembers when the versions of a session's data that went to storage were replaced, to tell how far storage is behind. Only
 * the first change after each such version is timed, which keeps edits cheap. Nothing here yields.
 */
export class ChangeTimes {
	/** The data of the last generation that was collected, and of the last one that was acknowledged. */
	public collected?: object;
	public logged?: object;
	/** The latest data, if the next change must call {@link record}. */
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

	/** `data` goes to the record or the log. */
	public watch(data: object): void {
		if (data === this.live.latest) this.watched = data;
		// A commit has held it back. It was replaced no earlier than the last timed change.
		else if (!this.replacedAt.has(data)) this.replacedAt.set(data, this.recordedAt);
	}

	/** The watched data has been replaced. */
	public record(watched: object): void {
		this.recordedAt = this.clock();
		this.firstChangeAt = math.min(this.firstChangeAt, this.recordedAt);
		this.replacedAt.set(watched, this.recordedAt);
		this.watched = false;
	}

	/** When the oldest change was made that neither the `saved` data nor the log has. Infinite if there is none. */
	public unprotectedSince(saved: object): number {
		return math.max(this.outdatedAt(saved), this.outdatedAt(this.logged ?? saved));
	}

	private outdatedAt(data: object): number {
		// The stored data of a migrated profile was never the latest, so it has no time of its own.
		return data === this.live.latest ? math.huge : (this.replacedAt.get(data) ?? this.firstChangeAt);
	}
}
