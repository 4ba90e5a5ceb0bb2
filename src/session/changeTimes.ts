/** Remembers when each version of a session's data was replaced, to tell how far storage is behind. Nothing here yields. */
export class ChangeTimes {
	/** The data of the last generation that was collected, and of the last one that was acknowledged. */
	public collected?: object;
	public logged?: object;
	private readonly replacedAt = new WeakMap<object, number>();
	private firstChangeAt?: number;

	public constructor(
		private readonly clock: () => number,
		private latest: object,
	) {}

	/** The game sees `data` from now on. */
	public record(data: object): void {
		const now = this.clock();
		this.firstChangeAt ??= now;
		this.replacedAt.set(this.latest, now);
		this.latest = data;
	}

	/** When the oldest change was made that neither the `saved` data nor the log has. Infinite if there is none. */
	public unprotectedSince(saved: object): number {
		return math.max(this.outdatedAt(saved), this.outdatedAt(this.logged ?? saved));
	}

	private outdatedAt(data: object): number {
		// The stored data of a migrated profile were never the latest, so they have no time of their own.
		return data === this.latest ? math.huge : (this.replacedAt.get(data) ?? this.firstChangeAt ?? math.huge);
	}
}
