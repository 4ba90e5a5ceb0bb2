import { draftOf, readsAsMarker, Sources, tryFold, unescapeOdd } from "../frontEnd";
import { LastLook } from "./lastLook";
import { normalize } from "./normalize";
import { Report, TOO_LARGE } from "./report";

/** Validates and deep-freezes data, like `DataGate.validate`. Returns true if it is valid. */
export type Validate = (data: object, before: object) => boolean;

/**
 * Keeps a frozen snapshot of a `Data` table that the game changes in place. No method yields.
 *
 * Invariant: the snapshot is always storable, and stays the same table as long as nothing changes.
 */
export class Mirror {
	/** True if the last scan could not update the snapshot. */
	public isStale = false;
	/** The number of unstorable values that the last scan left out. */
	public losses = 0;
	private readonly sources: Sources = new WeakMap<object, object>();
	/**
	 * The earlier snapshot of each game table that `normalize` had to copy, which `sources` then no longer has. If such
	 * a table is an array element, its unstorable fields keep their values from this snapshot.
	 */
	private readonly lastGood = new WeakMap<object, object>();
	/**
	 * The copies that `normalize` made of game tables in the last scan. If there are any, the next scan normalizes only
	 * their originals and new tables at first, instead of all of the data.
	 */
	private copies = new Set<object>();

	public constructor(
		private snapshot: object,
		private readonly validate: Validate,
		private readonly report: Report,
	) {}

	/** Returns a writable copy of the snapshot, for the game. */
	public open(): object {
		const plain = unescapeOdd(this.snapshot) as object;
		const live = draftOf(plain, this.sources);
		if (plain !== this.snapshot) this.normalized(live, undefined);
		return live;
	}

	/**
	 * Updates the snapshot from `live`, and returns it. It stays the same if nothing has changed or nothing can be
	 * stored. `look` is given if the scan of all profiles may span frames.
	 */
	public scan(live: unknown, look?: LastLook): object {
		this.isStale = true;
		this.losses = 0;
		if (typeOf(live) !== "table") {
			this.report("Data", "is not a table", "skipped");
			return this.snapshot;
		}
		const data = live as object;
		if (this.take(this.copies.isEmpty() ? data : this.normalized(data, this.sources), look)) return this.snapshot;
		if (!this.take(this.normalized(data, undefined), look)) this.report("Data", TOO_LARGE, "skipped");
		return this.snapshot;
	}

	private take(draft: object, look: LastLook | undefined): boolean {
		let hasRawText = false as boolean;
		const onText = (text: string, holder: object): void => {
			// Detect a game's string that looks like Baton's encoding of NaN or an array gap, so that `scan` retries
			// with it escaped. Otherwise it would pass validation, but load as another value.
			hasRawText ||= readsAsMarker(text) && !this.copies.has(holder);
		};
		const large = look?.tablesOf(this, this.snapshot);
		const [folded, changed] = tryFold(draft, this.snapshot, this.sources, onText, large);
		if (hasRawText) return false;
		if (folded !== this.snapshot && !this.validate(folded, this.snapshot)) return false;
		for (const [value, made] of changed) this.sources.set(value, made);
		this.snapshot = folded;
		this.isStale = false;
		if (large !== undefined) look!.keep(this, folded, large);
		return true;
	}

	private lastOf(live: object): object | undefined {
		return this.sources.get(live) ?? this.lastGood.get(live);
	}

	private normalized(live: object, trusted: Sources | undefined): object {
		this.copies = new Set();
		this.losses = 0;
		return normalize(live, this.snapshot, {
			root: "Data",
			report: this.report,
			trusted,
			onLoss: () => (this.losses += 1),
			lastOf: (value) => this.lastOf(value),
			onCopied: (original, copy) => {
				const last = this.lastOf(original);
				if (last !== undefined) this.lastGood.set(original, last);
				// Forget the table's snapshot, so that the next scan inspects it again.
				this.sources.delete(original);
				this.copies.add(copy);
			},
		});
	}
}
