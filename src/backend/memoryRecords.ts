import { checkColon } from "../util/callStyle";
import { ReadRecord, RecordVersion } from "./backend";

/** How many versions of one key are kept. */
const KEPT_VERSIONS = 48;
/** Writes within one such span of time share one version, as in Roblox's data stores. */
const VERSION_SECONDS = 3600;

/** A version with its record, which is undefined for a deletion. */
export interface KeptVersion extends RecordVersion {
	readonly record?: ReadRecord;
}

/** Deep-copies plain data, including buffers, so that callers cannot change what is stored. */
function copyOf<T>(value: T): T {
	if (typeIs(value, "buffer")) return buffer.fromstring(buffer.tostring(value)) as unknown as T;
	if (!typeIs(value, "table")) return value;
	const copy = new Map<unknown, unknown>();
	for (const [key, field] of pairs(value as unknown as Map<unknown, unknown>)) copy.set(key, copyOf(field));
	return copy as unknown as T;
}

/** The versions of one key, oldest first; the last is what is stored now. */
class KeptKey {
	private readonly versions = new Array<KeptVersion>();
	private written = 0;

	public put(record: ReadRecord | undefined, now: number): void {
		this.written += 1;
		const last = this.versions[this.versions.size() - 1];
		const sameSpan =
			last !== undefined && math.floor(last.createdTime / VERSION_SECONDS) === math.floor(now / VERSION_SECONDS);
		if (sameSpan && record !== undefined) this.versions.pop();
		this.versions.push({
			version: `memory.${this.written}`,
			createdTime: now,
			deleted: record === undefined,
			record: copyOf(record),
		});
		if (this.versions.size() > KEPT_VERSIONS) this.versions.shift();
	}

	public get(): ReadRecord | undefined {
		return copyOf(this.versions[this.versions.size() - 1]?.record);
	}

	public at(time: number): ReadRecord | undefined {
		for (let index = this.versions.size() - 1; index >= 0; index--) {
			const version = this.versions[index];
			if (version.createdTime <= time) return copyOf(version.record);
		}
		return undefined;
	}

	public list(limit: number): Array<RecordVersion> {
		const listed = new Array<RecordVersion>();
		for (let index = this.versions.size() - 1; index >= 0 && listed.size() < limit; index--) {
			const { version, createdTime, deleted } = this.versions[index];
			listed.push({ version, createdTime, deleted });
		}
		return listed;
	}
}

/** The storage behind `memoryBackend`. Drivers that are given the same instance see each other's writes. */
export class MemoryRecords {
	private readonly keys = new Map<string, KeptKey>();

	/** Returns a copy of the record `id`. */
	public get(id: string): ReadRecord | undefined {
		checkColon(this, MemoryRecords);
		return this.keys.get(id)?.get();
	}

	/** Returns the ids of all records that start with `beginning`. */
	public ids(beginning: string): Array<string> {
		checkColon(this, MemoryRecords);
		const found = new Array<string>();
		for (const [id, kept] of this.keys) {
			if (id.sub(1, beginning.size()) === beginning && kept.get() !== undefined) found.push(id);
		}
		return found;
	}

	/** Stores a copy of `record`, or deletes the record if it is undefined. `now` is in Unix seconds. */
	public put(id: string, record: ReadRecord | undefined, now: number): void {
		checkColon(this, MemoryRecords);
		let kept = this.keys.get(id);
		if (kept === undefined) {
			kept = new KeptKey();
			this.keys.set(id, kept);
		}
		kept.put(record, now);
	}

	/** Returns a copy of the record as it was at `time`, in Unix seconds. */
	public at(id: string, time: number): ReadRecord | undefined {
		checkColon(this, MemoryRecords);
		return this.keys.get(id)?.at(time);
	}

	/** Returns the record's versions, newest first. */
	public list(id: string, limit: number): Array<RecordVersion> {
		checkColon(this, MemoryRecords);
		return this.keys.get(id)?.list(limit) ?? [];
	}
}
