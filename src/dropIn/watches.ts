import { BoundPost, isForeign, logWarning, RawRecord, recordOf, UpdateAnswer } from "../frontEnd/entry";
import { Library } from "./library";
import { Stored } from "./rawStore";

/** What a load or session knows of its key. */
export interface Watch {
	/** While a load runs: the data of a new profile. */
	template?: object;
	/** The newest answer. */
	stored?: Stored;
	/** When the store has last answered, on the platform's clock. */
	answeredAt?: number;
}

/** Follows the records that one store loads or has open: games see their stored fields and `KeyInfo`. Nothing here yields. */
export class Watches {
	public readonly byKey = new Map<string, Watch>();
	/** By key, the templates of failed loads: giving the lock back makes the record, so that a late try finds it. */
	public readonly abandoned = new Map<string, object>();

	/** Hears of the bound messages in each such record. */
	public onBound?: (key: string, post: BoundPost) => void;

	public constructor(
		private readonly library: Library,
		private readonly store: string,
	) {}

	public templateOf(key: string): object | undefined {
		return this.byKey.get(key)?.template ?? this.abandoned.get(key);
	}

	/** An update of the key was answered. */
	public note(key: string, { found, written }: UpdateAnswer): void {
		const { library, store } = this;
		const watch = this.byKey.get(key);
		if (watch !== undefined) watch.answeredAt = library.platform.clock();
		// An update that writes nothing may have found its own earlier try.
		const { value, info } = written ?? found;
		if (recordOf(value).Data !== undefined) this.abandoned.delete(key);
		if (watch !== undefined && (info?.UpdatedTime ?? -1) >= (watch.stored?.info.UpdatedTime ?? 0)) {
			watch.stored = { record: recordOf(value), info: info! };
			for (const post of watch.stored.record.CKBound ?? []) this.onBound?.(key, post);
		}
		if ((written?.value as RawRecord | undefined)?.Overwritten === undefined || !isForeign(found.value)) return;
		logWarning(
			library.platform,
			"key_held_no_profile",
			`Baton: "${key}" in store "${store}" held no profile. Its value is now in the record's field Overwritten`,
			{ store, key },
		);
		library.onOverwrite.fire(store, key);
	}
}
