import { BatonError } from "../errors";
import { KeyInfo, Platform, Store, TransformReturn, VersionPages } from "../platform/platform";
import { Result, err, ok } from "../result";
import { errorText } from "../util/errorText";
import {
	Answer,
	Backend,
	BackendTraits,
	Change,
	KeyPage,
	ReadRecord,
	RecordInfo,
	RecordVersion,
	Transform,
} from "./backend";
import { CachedKeys, cachedKeysOf } from "./cachedKeys";
import { BackendContext } from "./factory";
import { robloxErrorKind } from "./robloxErrors";
import { StoreCall, storeError, transformError } from "./storeError";
import { withoutTestPlayers } from "./userIds";

/** Largest page that Roblox gives (`ListVersionsAsync`, `ListKeysAsync`). */
const PAGE_SIZE = 100;
/** How often an update restarts on a stale cached value. Each further restart needs a new write by another server. */
const MAX_RESTARTS = 3;
/**
 * Seconds after which `update` stops retrying stale cached values. A later retry could race the caller's next write.
 */
const RESTART_SECONDS = 3;

function recordInfo(info: KeyInfo | undefined): RecordInfo | undefined {
	if (info === undefined) return undefined;
	return { updatedTime: info.UpdatedTime / 1000, userIds: info.GetUserIds(), metadata: info.GetMetadata() };
}

export interface KeyValue {
	readonly value?: unknown;
	readonly info?: KeyInfo;
}

/** What a successful update read in its transform's last run, and what it wrote, if anything. */
export interface UpdateAnswer {
	readonly found: KeyValue;
	readonly written?: KeyValue;
}

/** Hooks for callers that need more detail than `Backend` returns. Only `open` may yield. */
export interface DataStoreHooks {
	/** Returns the DataStore on first use. Default: `GetDataStore`. */
	readonly open?: () => Store;
	/** Called after a successful `UpdateAsync`, just before `update` returns. */
	readonly onUpdated?: (key: string, answer: UpdateAnswer) => void;
	/** Called with Roblox's error message when a request fails. */
	readonly onFailed?: (key: string, text: string) => void;
}

/** One run of a transform. */
interface Run<R> {
	readonly found: KeyValue;
	/** The transform's result, or undefined if it threw. */
	readonly change?: Change<R>;
	/** The transform's error, which indicates a bug. Nothing is written. */
	readonly thrown?: string;
}

/** One `UpdateAsync`. Roblox may run its transform several times, and only the last run counts. */
interface Sent<R> {
	readonly last?: Run<R>;
	/** True if an earlier run returned a write. Roblox may have stored it and still run the transform again. */
	readonly mayHaveWritten: boolean;
	/** Whether the last run has cancelled on what may be the server's cached copy. */
	readonly isUnchecked: boolean;
	readonly written?: KeyValue;
	/** Roblox's error message, if the call failed. */
	readonly failure?: string;
}

function runOn<R>(found: KeyValue, transform: Transform<R>): Run<R> {
	const [isOk, decided] = pcall(transform, found.value, recordInfo(found.info));
	return isOk ? { found, change: decided } : { found, thrown: errorText(decided) };
}

/** A standard Roblox data store. */
class DataStoreBackend implements Backend {
	public readonly name = "DataStore";
	public readonly hasStoreTime = true;
	private readonly platform: Platform;
	private readonly cached: CachedKeys;
	private opened?: Store;

	public constructor(
		private readonly context: BackendContext,
		private readonly hooks: DataStoreHooks,
		public readonly traits: BackendTraits | undefined,
	) {
		this.platform = context.platform;
		this.cached = cachedKeysOf(context.platform, context.store, context.scope);
	}

	/** Roblox detects a stale cached value only on a write, so a doubtful cancel is verified with an uncached read. */
	public update<R>(key: string, transform: Transform<R>): Result<Answer<R>> {
		const call = this.call("the update", key);
		const began = this.platform.clock();
		let newest: KeyValue | undefined;
		for (let restarts = 0; restarts <= MAX_RESTARTS; restarts++) {
			const sent = this.send(key, transform);
			const version = sent.last?.found.info?.Version;
			const isJustRead = newest !== undefined && newest.info?.Version === version;
			if (!sent.isUnchecked || isJustRead) return this.answer(call, sent);
			const read = this.get(call, true);
			if (!read.success) return read;
			newest = read.value;
			if (newest.info?.Version === version) return this.answer(call, sent);
			this.cached.noteOutdated(key, version);
			const last = runOn(newest, transform);
			if (last.change?.write === undefined) return this.answer(call, { ...sent, last });
			if (this.platform.clock() - began > RESTART_SECONDS) break;
		}
		return err(storeError(call, "retryable", "Roblox kept returning an outdated, cached copy of the key"));
	}

	public read(key: string, fresh: boolean): Result<ReadRecord | undefined> {
		const read = this.get(this.call("the read", key), fresh);
		return read.success ? ok(this.found(read.value.value, read.value.info)) : read;
	}

	public remove(key: string): Result<undefined> {
		const ended = this.cached.begin(key);
		const removed = this.attempt(this.call("the removal", key), (store) => {
			store.RemoveAsync(key);
			return undefined;
		});
		ended();
		if (removed.success) this.cached.noteMissing(key);
		return removed;
	}

	public listKeys(prefix: string): Result<ReadonlyArray<string>> {
		return this.attempt(this.call("the list of keys", prefix), (store) => {
			const keys = new Array<string>();
			const pages = store.ListKeysAsync(prefix, PAGE_SIZE, "", true);
			for (;;) {
				for (const { KeyName } of pages.GetCurrentPage()) keys.push(KeyName);
				if (pages.IsFinished) return keys;
				pages.AdvanceToNextPageAsync();
			}
		});
	}

	public listFirstKeys(prefix: string): Result<KeyPage> {
		return this.attempt(this.call("the list of keys", prefix), (store) => {
			const pages = store.ListKeysAsync(prefix, PAGE_SIZE, "", true);
			return { keys: pages.GetCurrentPage().map(({ KeyName }) => KeyName), isAll: pages.IsFinished };
		});
	}

	public listVersions(key: string, limit: number): Result<ReadonlyArray<RecordVersion>> {
		return this.attempt(this.call("the list of versions", key), (store) => {
			const size = math.clamp(limit, 1, PAGE_SIZE);
			const pages = store.ListVersionsAsync(key, Enum.SortDirection.Descending, 0, 0, size);
			return collectVersions(pages, limit);
		});
	}

	public readAt(key: string, unixSeconds: number): Result<ReadRecord | undefined> {
		return this.attempt(this.call("the read of an old version", key), (store) => {
			const [value, info] = store.GetVersionAtTimeAsync(key, math.floor(unixSeconds * 1000));
			return this.found(value, info);
		});
	}

	private get(call: StoreCall, fresh: boolean): Result<KeyValue> {
		const ended = this.cached.begin(call.key);
		const read = this.attempt(call, (store) => {
			const [value, info] = store.GetAsync(call.key, fresh ? this.platform.uncachedRead : undefined);
			return { value, info };
		});
		ended(read.success ? read.value.info : undefined);
		if (fresh && read.success && read.value.info === undefined) this.cached.noteMissing(call.key);
		return read;
	}

	/** Calls `UpdateAsync` once. Skips the transform's first run if the cached version is known to be stale. */
	private send<R>(key: string, transform: Transform<R>): Sent<R> {
		// A mock store has no cache, and accepts the user ids of Studio's test players.
		const isMock = this.traits?.isShared === false;
		let last: Run<R> | undefined;
		let [runs, busySeconds] = [0, 0];
		let mayHaveWritten = false as boolean;
		let isAnswered = false;
		const run = (stored: unknown, storedInfo?: KeyInfo): TransformReturn => {
			// The caller has been told that nothing is written, and may act on that.
			if (isAnswered) return $tuple(undefined);
			runs += 1;
			if (runs === 1 && storedInfo !== undefined && this.cached.isOutdated(key, storedInfo)) {
				// Writing the stale value back always conflicts, so Roblox retries with the stored one.
				return $tuple(stored, storedInfo.GetUserIds(), storedInfo.GetMetadata());
			}
			if (last?.change?.write !== undefined) mayHaveWritten = true;
			const since = this.platform.clock();
			last = runOn({ value: stored, info: storedInfo }, transform);
			busySeconds += this.platform.clock() - since;
			const { change } = last;
			if (change?.write === undefined) return $tuple(undefined);
			return $tuple(
				change.write,
				isMock ? [...change.userIds] : withoutTestPlayers(change.userIds),
				change.metadata,
			);
		};
		const ended = this.cached.begin(key);
		const [answered, value, info] = pcall(() => this.open().UpdateAsync(key, run));
		isAnswered = answered && value === undefined;
		// The answer is a copy, so a run of the transform that comes late cannot change it.
		const returned = answered && value !== undefined ? { value, info } : undefined;
		const mayBeCached = ended(returned?.info ?? last?.found.info, busySeconds) && !isMock && runs === 1;
		const change = last?.change;
		const isFinal = change !== undefined && "isFinal" in change && change.isFinal === true && !isMock;
		return {
			last,
			mayHaveWritten,
			isUnchecked: answered && (mayBeCached || isFinal) && last !== undefined && change?.write === undefined,
			// After a cancel, `UpdateAsync` may return its cached value, which was not written.
			written: last !== undefined && change?.write === undefined ? undefined : returned,
			failure: answered ? undefined : tostring(value),
		};
	}

	private answer<R>(call: StoreCall, { last, mayHaveWritten, written, failure }: Sent<R>): Result<Answer<R>> {
		const { onUpdated, onFailed } = this.hooks;
		if (failure === undefined) onUpdated?.(call.key, { found: last?.found ?? {}, written });
		else onFailed?.(call.key, failure);
		const change = last?.change;
		if (change?.write !== undefined && written !== undefined) {
			return ok({
				report: change.report,
				wrote: true,
				updatedTime: written.info !== undefined ? written.info.UpdatedTime / 1000 : undefined,
			});
		}
		if (last?.thrown !== undefined) return err(transformError(call, last.thrown));
		if (failure !== undefined) return err(this.failure(call, failure));
		if (change === undefined)
			return err(storeError(call, "retryable", "UpdateAsync did not call its transform function"));
		if (change.write === undefined) return ok({ report: change.report, wrote: false, mayHaveWritten });
		return err(storeError(call, "retryable", "UpdateAsync did not return the value that it wrote"));
	}

	private found(value: unknown, info: KeyInfo | undefined): ReadRecord | undefined {
		if (value === undefined) return undefined;
		return { value, info: recordInfo(info) ?? { userIds: [], metadata: {} } };
	}

	/** `GetDataStore` throws in an unpublished place, so the store is opened at first use and not before. */
	private open(): Store {
		const { store, scope } = this.context;
		this.opened ??= this.hooks.open?.() ?? this.platform.dataStores.GetDataStore(store, scope);
		return this.opened;
	}

	private attempt<T>(call: StoreCall, body: (store: Store) => T): Result<T> {
		const [isOk, result] = pcall(() => body(this.open()));
		if (isOk) return ok(result);
		this.hooks.onFailed?.(call.key, tostring(result));
		return err(this.failure(call, tostring(result)));
	}

	private failure(call: StoreCall, text: string): BatonError {
		return storeError(call, robloxErrorKind(text, this.platform.isStudio), text);
	}

	private call(what: string, key: string): StoreCall {
		return { backend: this.name, store: this.context.store, key, what };
	}
}

function collectVersions(pages: VersionPages, limit: number): Array<RecordVersion> {
	const versions = new Array<RecordVersion>();
	for (;;) {
		for (const { Version, CreatedTime, IsDeleted } of pages.GetCurrentPage()) {
			if (versions.size() >= limit) return versions;
			versions.push({ version: Version, createdTime: CreatedTime / 1000, deleted: IsDeleted });
		}
		if (pages.IsFinished || versions.size() >= limit) return versions;
		pages.AdvanceToNextPageAsync();
	}
}

/** The backend over Roblox's data stores: atomic through `UpdateAsync`, with the store's own time and versions. */
export function dataStoreBackend(context: BackendContext, hooks: DataStoreHooks = {}, traits?: BackendTraits): Backend {
	return new DataStoreBackend(context, hooks, traits);
}
