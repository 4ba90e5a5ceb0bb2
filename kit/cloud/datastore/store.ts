import {
	KeyInfo,
	ReadOptions,
	Store,
	TransformReturn,
	VersionInfo,
	VersionPages,
} from "../../../src/platform/platform";
import { ApplyOutcome, CallDescriptor } from "../requests";
import { ServiceServer } from "../surroundings";
import { kilobytes, READ_KILOBYTES, ServerBudget, throughputWait, WRITE_KILOBYTES } from "./budget";
import { Copy, ReadCache } from "./cache";
import { describeKeyCall } from "./call";
import { Shelf, StoreWorld, WriteExtras } from "./cloud";
import { metadataProblem, RequestKind, StoreErrors, tooLarge, userIdsProblem, VALUE_BYTES } from "./errors";
import { Packed, unpackStored } from "./json-copy";
import { KeyInfoSnapshot } from "./key-info";
import { KeyHistory, StoredVersion, unlessDeleted } from "./key-history";
import { KeyPage, ListedKeys, ListPages } from "./pages";
import { WriteTurns } from "./turns";
import { UpdateRun } from "./update";
import { takeNumberKeys } from "../numberKeys";

const VERSION_ID = "^%x+%.%x+%.%x+%.%x+$";

/** How many keys a request of `ListKeysAsync` looks at when it leaves out removed ones. */
const KEYS_CHECKED = 512;

type ReadAnswer = LuaTuple<[value: unknown, info: KeyInfo | undefined]>;

/** `DataStoreSetOptions`. */
interface SetOptions {
	GetMetadata(): object;
}

/** A standard `DataStore` on one server. */
export class StoreHandle implements Store {
	public readonly ClassName = "DataStore";
	public readonly cache: ReadCache;
	public readonly shelf: Shelf;
	private readonly turns = new WriteTurns();

	public constructor(
		public readonly world: StoreWorld,
		public readonly server: ServiceServer,
		public readonly budget: ServerBudget,
		public readonly name: string,
		public readonly scope: string,
	) {
		this.cache = new ReadCache(world.scheduler, world.switches);
		this.shelf = world.dataStores.shelf(name, scope);
	}

	public GetAsync(key: string, options?: ReadOptions): ReadAnswer {
		const useCache = options === undefined || options.UseCache;
		const call = this.describe("GetAsync", key, ["StandardRead"]);
		if (useCache) {
			const cached = this.cache.find(key);
			if (cached !== undefined) {
				this.answerFromCache("GetAsync", key);
				return answerOf(this.server, cached.version);
			}
		}
		const history = this.history(key);
		const copy = this.world.requests.call<Copy>(this.server, call, (context) => {
			const found =
				context.staleSeconds !== undefined && useCache
					? history.asOf(this.world.dataStores.now() - context.staleSeconds * 1000)
					: history.live();
			return this.countRead(history, found, "GetAsync") ?? { answer: this.cache.copyOf(found) };
		});
		this.cache.put(key, copy);
		return answerOf(this.server, copy.version);
	}

	public SetAsync(key: string, value: unknown, userIds?: Array<number>, options?: SetOptions): string {
		const call = this.describe("SetAsync", key, ["StandardWrite"]);
		if (value === undefined) this.world.requests.refuse(this.server, call, "Argument 2 missing or nil");
		const metadata = options?.GetMetadata();
		const packed = this.packOrRefuse(call, value, userIds, metadata);
		const history = this.history(key);
		const version = this.world.requests.call(this.server, call, () => {
			return this.writeOutcome(history, packed, { userIds, metadata }, "SetAsync");
		});
		this.afterWrite(key, version);
		return version.id;
	}

	public IncrementAsync(key: string, delta = 1, userIds?: Array<number>, options?: SetOptions): ReadAnswer {
		const call = this.describe("IncrementAsync", key, ["StandardWrite"]);
		if (delta % 1 !== 0) this.world.requests.refuse(this.server, call, "Argument 2 must be an integer");
		const metadata = options?.GetMetadata();
		this.packOrRefuse(call, delta, userIds, metadata);
		const history = this.history(key);
		const version = this.world.requests.call(this.server, call, () => {
			const stored = history.live()?.packed.value ?? 0;
			if (!typeIs(stored, "number") || stored % 1 !== 0) error(this.errors("IncrementAsync").internal(), 0);
			const packed = this.world.dataStores.copier.pack(stored + delta);
			return this.writeOutcome(history, packed, { userIds, metadata }, "IncrementAsync");
		});
		this.afterWrite(key, version);
		return answerOf(this.server, version);
	}

	public UpdateAsync(
		key: string,
		transform: (value: unknown, info: KeyInfo | undefined) => TransformReturn,
	): ReadAnswer {
		const { switches, requests } = this.world;
		// An update that waits for its turn must not run its transform yet.
		const cached = switches.updateCache !== "off" && !this.turns.isBusy(key) ? this.cache.find(key) : undefined;
		const kinds: Array<RequestKind> = cached !== undefined ? ["StandardWrite"] : ["StandardRead", "StandardWrite"];
		const call = this.describe("UpdateAsync", key, kinds);
		const run = new UpdateRun(this, key, this.history(key), transform);
		const cancelledOn = ({ version }: Copy): ReadAnswer =>
			answerOf(this.server, switches.cancelReturnsStored ? unlessDeleted(version) : undefined);
		if (cached !== undefined && this.server.runner.alive) {
			const [fine, writes] = pcall(() => run.startFrom(cached));
			if (!fine) requests.refuse(this.server, call, tostring(writes));
			if (writes === false) {
				this.answerFromCache("UpdateAsync", key);
				return cancelledOn(cached);
			}
		}
		const { copy, cancelled } = requests.call(this.server, { ...call, ...run.describe() }, (context) =>
			run.apply(context),
		);
		if (cancelled) {
			this.budget.giveBack("StandardWrite");
			this.noteRead(key, copy);
			return cancelledOn(copy);
		}
		if (switches.ownWritesUpdateCache) this.cache.put(key, copy);
		return answerOf(this.server, copy.version);
	}

	/** Caches the value that an update has read. */
	public noteRead(key: string, { version, step }: Copy): void {
		if (this.world.switches.updateCache !== "off") this.cache.put(key, { version: unlessDeleted(version), step });
	}

	public RemoveAsync(key: string): ReadAnswer {
		const call = this.describe("RemoveAsync", key, ["StandardRemove"]);
		const history = this.history(key);
		const before = this.world.requests.call(this.server, call, (): ApplyOutcome<StoredVersion | undefined> => {
			if (history.live() === undefined) return { answer: undefined };
			const throttled = this.writeWait(history, 0, "RemoveAsync");
			if (throttled !== undefined) return throttled;
			return {
				commit: () => {
					this.countWrite(history, 0);
					return this.world.dataStores.remove(history, this.server.name);
				},
			};
		});
		this.afterWrite(key, undefined);
		return answerOf(this.server, before);
	}

	public ListVersionsAsync(
		key: string,
		sortDirection?: Enum.SortDirection,
		minDate = 0,
		maxDate = 0,
		pageSize = 0,
	): VersionPages {
		const call = this.describe("ListVersionsAsync", key, ["StandardList"]);
		const history = this.history(key);
		const descending = sortDirection !== undefined && (sortDirection as { Name?: string }).Name === "Descending";
		const list = (): Array<StoredVersion> =>
			this.world.requests.call(this.server, call, (context) => {
				const now = this.world.dataStores.now();
				const newest = context.staleSeconds !== undefined ? now - context.staleSeconds * 1000 : math.huge;
				const last = maxDate === 0 ? newest : math.min(maxDate, newest);
				const found = history
					.readable(now)
					.filter((version) => version.time >= minDate && version.time <= last);
				return this.countRead(history, undefined, "ListVersionsAsync") ?? { answer: found };
			});
		const versions = list();
		const infos = versions.map((_version, index): VersionInfo => {
			const { id, time, deleted } = versions[descending ? versions.size() - 1 - index : index];
			return { Version: id, CreatedTime: time, IsDeleted: deleted };
		});
		return new ListPages(infos, pageSize === 0 ? 1024 : pageSize, () => {
			list();
		});
	}

	/** A version that is not there, or is a tombstone, reads as nothing. */
	public GetVersionAsync(key: string, version: string): ReadAnswer {
		const call = this.describe("GetVersionAsync", key, ["StandardRead"]);
		const history = this.history(key);
		const found = this.world.requests.call<StoredVersion | undefined>(this.server, call, () => {
			if (version.match(VERSION_ID)[0] === undefined) error(this.errors("GetVersionAsync").invalidVersion(), 0);
			const stored = history.readable(this.world.dataStores.now()).find((kept) => kept.id === version);
			return this.countRead(history, stored, "GetVersionAsync") ?? { answer: stored };
		});
		return answerOf(this.server, unlessDeleted(found));
	}

	public GetVersionAtTimeAsync(key: string, timestamp: number): ReadAnswer {
		const call = this.describe("GetVersionAtTimeAsync", key, ["StandardRead"]);
		const errors = this.errors("GetVersionAtTimeAsync");
		if (timestamp <= 0 || timestamp > this.world.dataStores.now() + 600000) {
			this.world.requests.refuse(this.server, call, errors.invalidTimestamp());
		}
		const history = this.history(key);
		const found = this.world.requests.call<StoredVersion | undefined>(this.server, call, () => {
			let stored: StoredVersion | undefined;
			for (const version of history.readable(this.world.dataStores.now())) {
				if (version.time <= timestamp) stored = version;
			}
			return this.countRead(history, stored, "GetVersionAtTimeAsync") ?? { answer: stored };
		});
		return answerOf(this.server, unlessDeleted(found));
	}

	/** The keys that begin with `prefix`. With `excludeDeleted`, a page may be empty although more follow. Yields. */
	public ListKeysAsync(prefix = "", pageSize = 0, cursor = "", excludeDeleted = false): ListedKeys {
		// A listing has no key, so the trace shows the prefix instead.
		const call = this.describe("ListKeysAsync", `${prefix}*`, ["StandardList"]);
		return new ListedKeys(cursor, (from) =>
			this.world.requests.call(this.server, call, () => ({
				answer: this.keyPage(prefix, pageSize === 0 ? 50 : pageSize, from, excludeDeleted),
			})),
		);
	}

	private keyPage(prefix: string, pageSize: number, cursor: string, excludeDeleted: boolean): KeyPage {
		const { order } = this.shelf;
		const now = this.world.dataStores.now();
		const keys = new Array<string>();
		let checked = 0;
		for (let index = tonumber(cursor) ?? 0; index < order.size(); index++) {
			const key = order[index];
			const history = this.history(key);
			if (key.sub(1, prefix.size()) !== prefix || !history.isListed(now)) continue;
			if (keys.size() === pageSize || (excludeDeleted && checked === KEYS_CHECKED))
				return { keys, cursor: `${index}` };
			checked += 1;
			if (!excludeDeleted || history.live() !== undefined) keys.push(key);
		}
		return { keys, cursor: "" };
	}

	/** The error texts of a method. */
	public errors(api: string): StoreErrors {
		return new StoreErrors(this.world.switches.errorTexts, api, this.name);
	}

	/** Charges a read to the key's throughput limit. Over the limit, it throws or returns a wait. */
	public countRead<T>(
		history: KeyHistory,
		version: StoredVersion | undefined,
		api: string,
	): ApplyOutcome<T> | undefined {
		const { switches, scheduler } = this.world;
		if (!switches.limits) return undefined;
		const bytes = version !== undefined ? version.packed.bytes : 0;
		const wait = throughputWait(history.reads, scheduler.now, bytes, READ_KILOBYTES);
		if (wait > 0) {
			if (switches.keyThroughput === "wait") return { waitSeconds: wait };
			error(this.errors(api).keyThrottled(), 0);
		}
		history.reads.add(scheduler.now, kilobytes(bytes));
		return undefined;
	}

	/** The outcome of a call that writes `packed`, within the key's throughput. */
	public writeOutcome(
		history: KeyHistory,
		packed: Packed,
		extras: WriteExtras,
		api: string,
		valid?: () => boolean,
	): ApplyOutcome<StoredVersion> {
		return (
			this.writeWait(history, packed.bytes, api) ?? {
				commit: () => {
					this.countWrite(history, packed.bytes);
					return this.world.dataStores.write(history, packed, { ...extras, writer: this.server.name });
				},
				valid,
			}
		);
	}

	/** Checks a write against the key's throughput limit. Over the limit, it throws or returns a wait. */
	private writeWait(history: KeyHistory, bytes: number, api: string): { readonly waitSeconds: number } | undefined {
		const { switches, scheduler } = this.world;
		if (!switches.limits) return undefined;
		const wait = throughputWait(history.writes, scheduler.now, bytes, WRITE_KILOBYTES);
		if (wait <= 0) return undefined;
		if (switches.keyThroughput === "wait") return { waitSeconds: wait };
		error(this.errors(api).keyThrottled(), 0);
	}

	private countWrite(history: KeyHistory, bytes: number): void {
		if (this.world.switches.limits) history.writes.add(this.world.now(), kilobytes(bytes));
	}

	/** Validates a write and returns the value's stored form. Throws Roblox's error if it is invalid. */
	public pack(value: unknown, userIds: unknown, metadata: unknown): Packed {
		const problem = userIdsProblem(userIds) ?? metadataProblem(metadata);
		if (problem !== undefined) error(problem, 0);
		const packed = this.world.dataStores.copier.pack(value);
		if (packed.bytes > VALUE_BYTES) error(tooLarge(), 0);
		return packed;
	}

	private packOrRefuse(call: CallDescriptor, value: unknown, userIds: unknown, metadata: unknown): Packed {
		const [success, packed] = pcall(() => this.pack(value, userIds, metadata));
		if (!success) this.world.requests.refuse(this.server, call, tostring(packed));
		return packed;
	}

	private history(key: string): KeyHistory {
		return this.world.dataStores.history(this.shelf, key);
	}

	private afterWrite(key: string, version: StoredVersion | undefined): void {
		if (this.world.switches.ownWritesUpdateCache) this.cache.put(key, this.cache.copyOf(version));
	}

	private answerFromCache(op: string, key: string): void {
		const call = this.world.trace.begin(this.server.name, "DataStore", op, this.name, key);
		call.outcome = "cached";
		call.answeredAt = call.at;
		if (!this.world.switches.cachedReadYields) return;
		const thread = this.server.runner.waitingThread();
		this.world.scheduler.defer(() => this.server.runner.resume(thread));
		coroutine.yield();
	}

	private describe(op: string, key: string, kinds: ReadonlyArray<RequestKind>): CallDescriptor {
		const call = describeKeyCall(this, op, key, kinds);
		const isMiss = kinds[0] === "StandardRead" && this.shelf.keys.get(key)?.live() === undefined;
		const isWrite = kinds.includes("StandardWrite") || kinds.includes("StandardRemove");
		return { ...(isWrite && this.world.switches.writesTakeTurns ? this.turns.inTurn(key, call) : call), isMiss };
	}
}

takeNumberKeys(StoreHandle, [
	"GetAsync",
	"SetAsync",
	"IncrementAsync",
	"UpdateAsync",
	"RemoveAsync",
	"ListVersionsAsync",
	"GetVersionAsync",
	"GetVersionAtTimeAsync",
]);

/** A version as a method returns it: a fresh copy of its value, and its key info. */
function answerOf({ runner }: ServiceServer, version: StoredVersion | undefined): ReadAnswer {
	if (version === undefined) return $tuple(undefined, undefined);
	const value = runner.uncounted(() => unpackStored(version.packed));
	return $tuple(value, new KeyInfoSnapshot(version));
}
