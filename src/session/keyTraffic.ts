import { Store } from "../backend/store";
import { jsonBytes, LARGE_BYTES } from "../backend/throughput";
import { DataGate } from "../record/dataGate";
import { COUNTED_BYTES, roomFor, secondsUntilFree, Writes, writesOf } from "../record/traffic";
import { StoredMeta, StoredRecord } from "../record/types";
import { WINDOW_SECONDS } from "../util/timing";
import { logWarning } from "../util/warnings";

/** What a write is taken to cost beside the game's data, in bytes. */
const OVERHEAD_BYTES = 2048;
/** Up to this many bytes, an upper bound is good enough to pace saves. */
const ROUGH_BYTES = 50000;
/** Data are measured anew once their upper bound has changed by this part. Until then the last size is scaled. */
const DRIFT = 0.1;
/** What a lockless writer's entry takes, in bytes. */
const LANE_BYTES = 53;

/** What measuring data needs of a driver. */
export interface Sizing {
	readonly store: Store;
	readonly gate: Pick<DataGate<object>, "roughBytesOf">;
}

/** The JSON size of admitted data in bytes: exact if it is above `enough`, otherwise maybe an upper bound. */
export function storedBytes({ store, gate }: Sizing, data: object, enough: number): number {
	const bound = gate.roughBytesOf(data);
	return bound <= enough ? bound : store.platform.http.JSONEncode(data).size();
}

/** How much of one key's write throughput is in use, as far as this server knows. Nothing yields. */
export class KeyTraffic {
	/** As the record had counted them at this server's last write. */
	private counted: Writes = [];
	/** The load, and the write before it, of a record that counted none: when they were, and the data's upper bound. */
	private uncounted?: { readonly times: ReadonlyArray<number>; readonly bound: number };
	private metaBytes = 0;
	private scale?: { readonly bound: number; readonly bytes: number };
	/** Data whose upper bound is below this are not measured for the warning. */
	private measuresFrom = LARGE_BYTES;
	private measured?: { readonly at: number; readonly bytes: number };

	public constructor(
		private readonly sizing: Sizing,
		private readonly key: string,
	) {}

	/** The record was loaded with these data just now, `idleSeconds` after the write before. */
	public noteLoad(meta: StoredMeta, data: object, idleSeconds = math.huge): void {
		this.note(meta);
		if (meta.Traffic !== undefined) return;
		this.uncounted = { times: [this.now() - idleSeconds, this.now()], bound: this.sizing.gate.roughBytesOf(data) };
	}

	/** The record was written just now. */
	public note({ Traffic }: StoredMeta): void {
		this.counted = writesOf(Traffic, this.now());
	}

	/** The size of a record with admitted data like these, and like `outcome` in a `Pending`. 0 without a quota. */
	public recordBytes({ Pending, Meta }: StoredRecord, data: object, outcome: object = data): number {
		const { store } = this.sizing;
		if (!store.traits.isDataStore) return 0;
		const { Inbox, TransactionIds, MessageIds, Flushed, Escrow } = Meta;
		let bytes = Inbox !== undefined ? jsonBytes(store.platform.http, Inbox) : 0;
		bytes += (TransactionIds?.join('","').size() ?? 0) + (MessageIds?.join('","').size() ?? 0);
		if (Escrow !== undefined) bytes += jsonBytes(store.platform.http, Escrow);
		if (Flushed !== undefined) bytes += (Flushed as object as Map<string, number>).size() * LANE_BYTES;
		this.metaBytes = bytes;
		return OVERHEAD_BYTES + bytes + this.dataBytes(data) + (Pending !== undefined ? this.dataBytes(outcome) : 0);
	}

	/** About how many bytes a save of `data` writes. Large data are measured once a minute, since that walks them. */
	public saveBytes(data: object): number {
		const { sizing, measured } = this;
		const at = sizing.store.platform.clock();
		if (measured !== undefined && measured.bytes > ROUGH_BYTES && at - measured.at < WINDOW_SECONDS)
			return measured.bytes;
		this.measured = { at, bytes: storedBytes(sizing, data, ROUGH_BYTES) };
		return this.measured.bytes;
	}

	/** Seconds until the key has room for so many copies of a record with `data`. 0 if it never will. */
	public secondsUntilRoom(data: object, copies: number): number {
		const { sizing, uncounted, counted } = this;
		if (!sizing.store.traits.isDataStore) return 0;
		const bytes = this.dataBytes(data);
		const beside = OVERHEAD_BYTES + this.metaBytes;
		const loads = uncounted?.times.map(
			(at) => [at + WINDOW_SECONDS, math.min(uncounted.bound, bytes) + beside] as const,
		);
		return secondsUntilFree([...(loads ?? []), ...counted], this.now(), roomFor(copies, bytes + beside));
	}

	/** Warns, once, if the data are large enough for the limit to be felt. */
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
			`Baton: the data of "${this.key}" in store "${store.name}" take ${bytes} bytes. A data store key takes 4 MB of ` +
				`writes a minute, so its saves, loads and trades may have to wait. Store less, or spread the data over several keys.`,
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
