import { Result, err, ok } from "../result";
import { checkDot } from "../util/callStyle";
import { errorText } from "../util/errorText";
import { perPlatform } from "../util/perPlatform";
import { Answer, Backend, ReadRecord, RecordVersion, Transform } from "./backend";
import { BackendContext, BackendFactory } from "./factory";
import { DEFAULT_SCOPE } from "./limits";
import { MemoryRecords } from "./memoryRecords";
import { transformError } from "./storeError";

/** Records in this server's memory, gone when it ends. Every call is answered at once. */
class MemoryBackend implements Backend {
	public readonly name = "Memory";
	public readonly hasStoreTime = false;

	public constructor(
		private readonly context: BackendContext,
		private readonly records: MemoryRecords,
	) {}

	public update<R>(key: string, transform: Transform<R>): Result<Answer<R>> {
		const stored = this.records.get(this.id(key));
		const [isOk, change] = pcall(() => transform(stored?.value, stored?.info));
		if (!isOk) {
			const call = { backend: this.name, store: this.context.store, key, what: "the update" };
			return err(transformError(call, errorText(change)));
		}
		if (change.write === undefined) return ok({ report: change.report, wrote: false });
		const { write, userIds, metadata, report } = change;
		this.records.put(this.id(key), { value: write, info: { userIds, metadata } }, this.now());
		return ok({ report, wrote: true });
	}

	public read(key: string, _fresh: boolean): Result<ReadRecord | undefined> {
		return ok(this.records.get(this.id(key)));
	}

	public remove(key: string): Result<undefined> {
		this.records.put(this.id(key), undefined, this.now());
		return ok(undefined);
	}

	public listKeys(prefix: string): Result<ReadonlyArray<string>> {
		const place = this.id("");
		const ids = this.records.ids(place + prefix);
		return ok(ids.map((id) => id.sub(place.size() + 1)));
	}

	public listVersions(key: string, limit: number): Result<ReadonlyArray<RecordVersion>> {
		return ok(this.records.list(this.id(key), limit));
	}

	public readAt(key: string, unixSeconds: number): Result<ReadRecord | undefined> {
		return ok(this.records.at(this.id(key), unixSeconds));
	}

	private now(): number {
		return this.context.platform.time();
	}

	/** Names and keys may contain any character, so length prefixes keep the id unambiguous. */
	private id(key: string): string {
		const { store, scope = DEFAULT_SCOPE } = this.context;
		return `${store.size()}:${store}/${scope.size()}:${scope}/${key}`;
	}
}

const recordsOfServer = perPlatform(() => new MemoryRecords());

/**
 * Stores records in this server's memory, for tests. Drivers with the same name and scope on one server see the same
 * records. To share records between emulated servers, pass each the same `shared`. Drivers that share one
 * `MemoryRecords` then act as successive servers, so close each before you start the next. That can test saving or a
 * migration without the kit. Does not yield.
 */
export function memoryBackend(shared?: MemoryRecords): BackendFactory {
	checkDot(shared, "Baton.memoryBackend");
	return (context) => new MemoryBackend(context, shared ?? recordsOfServer(context.platform));
}
