import { Store } from "../../backend/store";
import { jsonBytes, LARGE_BYTES, WRITE_BYTES } from "../../backend/throughput";
import { DataGate } from "../../record/dataGate";
import { COUNTED_BYTES, RecentWrites, roomFor, secondsUntilFree, writesOf } from "../../record/traffic";
import { StoredMeta, StoredRecord } from "../../record/types";
import { logWarning } from "../../util/diagnostics/warnings";
import { WINDOW_SECONDS } from "../../util/timing";

/** The assumed size of a record without the game's data, in bytes. */
const OVERHEAD_BYTES = 2048;
/** Up to this many bytes, a cheap upper bound is accurate enough for pacing saves. */
const ROUGH_BYTES = 50000;
/**
 * The data's exact size is measured again once its cheap size estimate has changed by this fraction. Until then, the
 * last measurement is scaled.
 */
const DRIFT = 0.1;
/** The size of one lockless writer's entry in `Meta.Flushed`, in bytes. */
const FLUSH_NUMBER_BYTES = 53;

/** What {@link storedBytes} needs from a driver. */
export interface Sizing {
	readonly store: Store;
	readonly gate: Pick<DataGate<object>, "roughBytesOf">;
}

/** Returns the JSON size of validated data in bytes. A result of `enough` or less may be only an upper bound. */
export function storedBytes({ store, gate }: Sizing, data: object, enough: number): number {
	const bound = gate.roughBytesOf(data);
	return bound <= enough ? bound : store.platform.http.JSONEncode(data).size();
}

/**
 * Estimates how much of one key's write quota of 4 MB a minute is in use. No method yields.
 *
 * Invariant: the estimate only delays commits and early saves, and triggers a warning. It never rejects a write.
 */
export class KeyTraffic {
	/** The recent writes that the record's `Meta.Traffic` listed at this server's last write. */
	private counted: RecentWrites = [];
	/**
	 * Set if the loaded record had no list of recent writes in `Meta.Traffic`. The load and the write before it are
	 * then counted at their `times`, each with at most `bound` bytes of data.
	 */
	private uncounted?: { readonly times: ReadonlyArray<number>; readonly bound: number };
	private metaBytes = 0;
	private scale?: { readonly bound: number; readonly bytes: number };
	/** The `large_profile` check measures the exact size only if a cheap upper bound reaches this many bytes. */
	private measuresFrom = LARGE_BYTES;
	private measured?: { readonly at: number; readonly bytes: number };

	public constructor(
		private readonly sizing: Sizing,
		private readonly key: string,
	) {}

	/** Records a load that just happened, `idleSeconds` after the record's previous write. */
	public noteLoad(meta: StoredMeta, data: object, idleSeconds = math.huge): void {
		this.note(meta);
		if (meta.Traffic !== undefined) return;
		this.uncounted = { times: [this.now() - idleSeconds, this.now()], bound: this.sizing.gate.roughBytesOf(data) };
	}

	/** Records a write that just happened. */
	public note({ Traffic }: StoredMeta): void {
		this.counted = writesOf(Traffic, this.now());
	}

	/**
	 * Returns the record's estimated size in bytes if it held `data`. If it has a transaction's `Pending` field, the
	 * size of `outcome` is added for that. Returns 0 if the backend has no write quota.
	 */
	public recordBytes({ Pending, Meta }: StoredRecord, data: object, outcome: object = data): number {
		const { store } = this.sizing;
		if (!store.traits.isDataStore) return 0;
		const { Inbox, TransactionIds, MessageIds, Flushed, Escrow } = Meta;
		let bytes = Inbox !== undefined ? jsonBytes(store.platform.http, Inbox) : 0;
		bytes += (TransactionIds?.join('","').size() ?? 0) + (MessageIds?.join('","').size() ?? 0);
		if (Escrow !== undefined) bytes += jsonBytes(store.platform.http, Escrow);
		if (Flushed !== undefined) bytes += (Flushed as object as Map<string, number>).size() * FLUSH_NUMBER_BYTES;
		this.metaBytes = bytes;
		return OVERHEAD_BYTES + bytes + this.dataBytes(data) + (Pending !== undefined ? this.dataBytes(outcome) : 0);
	}

	/**
	 * Returns the approximate bytes that a save of `data` writes. Large data is measured only once a minute, since that
	 * is slow.
	 */
	public saveBytes(data: object): number {
		const { sizing, measured } = this;
		const at = sizing.store.platform.clock();
		if (measured !== undefined && measured.bytes > ROUGH_BYTES && at - measured.at < WINDOW_SECONDS)
			return measured.bytes;
		this.measured = { at, bytes: storedBytes(sizing, data, ROUGH_BYTES) };
		return this.measured.bytes;
	}

	/**
	 * Returns the seconds until the quota has room for `copies` writes of a record with `data`, or 0 if it never will.
	 */
	public secondsUntilRoom(data: object, copies: number): number {
		return this.secondsUntilFree(data, (bytes) => roomFor(copies, bytes));
	}

	/**
	 * Returns true if the quota has room for a save of `data` and then for the release. A record over 2 MB never has
	 * room for both, so it needs room only for the save.
	 */
	public hasSpareQuota(data: object): boolean {
		return this.secondsUntilFree(data, (bytes) => (2 * bytes <= WRITE_BYTES ? 2 * bytes : bytes)) === 0;
	}

	/** Like {@link secondsUntilRoom}. `needed` gets the record's size, and returns the bytes that must be free. */
	private secondsUntilFree(data: object, needed: (bytes: number) => number): number {
		const { sizing, uncounted, counted } = this;
		if (!sizing.store.traits.isDataStore) return 0;
		const bytes = this.dataBytes(data);
		const beside = OVERHEAD_BYTES + this.metaBytes;
		const loads = uncounted?.times.map(
			(at) => [at + WINDOW_SECONDS, math.min(uncounted.bound, bytes) + beside] as const,
		);
		return secondsUntilFree([...(loads ?? []), ...counted], this.now(), needed(bytes + beside));
	}

	/** Warns once if the data is so large that the key's write quota can delay saves. */
	public warnIfLarge(data: object): void {
		const { store, gate } = this.sizing;
		const bound = gate.roughBytesOf(data);
		if (bound < this.measuresFrom || !store.traits.isDataStore) return;
		const bytes = storedBytes(this.sizing, data, 0);
		this.measuresFrom = bytes < LARGE_BYTES ? bound + LARGE_BYTES - bytes : math.huge;
		if (bytes < LARGE_BYTES) return;
		logWarning(
			store.platform,
			"large_profile",
			`Baton: the data of "${this.key}" in store "${store.name}" has reached ${bytes} bytes. ` +
				"A DataStore key accepts 4 MB of writes a minute, so its saves, loads and trades may " +
				"have to wait. Store less, or spread the data over several keys.",
			{ store: store.name, key: this.key },
		);
	}

	private dataBytes(data: object): number {
		const bound = this.sizing.gate.roughBytesOf(data);
		if (bound <= COUNTED_BYTES / 2) return bound;
		if (this.scale === undefined || math.abs(bound / this.scale.bound - 1) > DRIFT) {
			this.scale = { bound, bytes: storedBytes(this.sizing, data, 0) };
		}
		return (this.scale.bytes * bound) / this.scale.bound;
	}

	private now(): number {
		const { store } = this.sizing;
		return store.now() ?? store.platform.time();
	}
}
