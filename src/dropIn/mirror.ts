import { draftOf, fold, readsAsMarker, Sources, unescapeOdd } from "../frontEnd/entry";
import { normalize, Report } from "./normalize";

/** Checks and deep-freezes data, as `DataGate.admit`. Returns whether they passed. */
export type Admit = (data: object, before: object) => boolean;

/** Keeps a frozen snapshot of tables that the game changes in place. Nothing here yields. */
export class Mirror {
	/** Whether the last scan could store nothing. */
	public isStale = false;
	private readonly sources: Sources = new WeakMap<object, object>();
	/** The copies that `normalize` made last. With any, the next scan looks only into odd and new tables. */
	private copies = new Set<object>();

	public constructor(
		private snapshot: object,
		private readonly admit: Admit,
		private readonly report: Report,
	) {}

	/** A writable copy of the snapshot, for the game. */
	public open(): object {
		const plain = unescapeOdd(this.snapshot) as object;
		const live = draftOf(plain, this.sources);
		if (plain !== this.snapshot) this.normalized(live, undefined);
		return live;
	}

	/** What to store of `live`: the same table as last time if nothing has changed, or nothing of it can be stored. */
	public scan(live: unknown): object {
		this.isStale = true;
		if (typeOf(live) !== "table") {
			this.report("Data", "is not a table", true);
			return this.snapshot;
		}
		const data = live as object;
		if (this.take(this.copies.isEmpty() ? data : this.normalized(data, this.sources))) return this.snapshot;
		if (!this.take(this.normalized(data, undefined))) this.report("Data", "is larger than a record's 4 MB", true);
		return this.snapshot;
	}

	private take(draft: object): boolean {
		let hasRawText = false as boolean;
		const folded = fold(draft, this.snapshot, this.sources, (text, holder) => {
			// The gate would pass it, and it would load as a marker.
			hasRawText ||= readsAsMarker(text) && !this.copies.has(holder);
		});
		if (hasRawText) return false;
		if (folded !== this.snapshot && !this.admit(folded, this.snapshot)) return false;
		this.snapshot = folded;
		this.isStale = false;
		return true;
	}

	private normalized(live: object, trusted: Sources | undefined): object {
		this.copies = new Set();
		return normalize(live, this.snapshot, {
			root: "Data",
			report: this.report,
			trusted,
			onCopied: (original, copy) => {
				// The fold relies on its sources being valid data.
				this.sources.delete(original);
				this.copies.add(copy);
			},
		});
	}
}
