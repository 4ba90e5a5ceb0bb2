import { Transform } from "../backend/backend";
import { dataStoreBackend, DataStoreHooks } from "../backend/dataStore";
import { VALUE_BYTES } from "../backend/limits";
import { Waiting } from "../backend/timeouts";
import { DriverParts } from "../driver/driverParts";
import { readOptions } from "../driver/options";
import { serverState } from "../driver/serverState";
import { SharingLink } from "../driver/sharingLink";
import { BatonError } from "../errors";
import { internalsOf } from "../handoff/handoff";
import { Platform } from "../platform/platform";
import { withRequestFence } from "../record/openRequests";
import { Carried, FIELD_CODEC, SHARED_CODEC } from "../record/payload";
import { Outcome } from "../record/shape";
import { KeyMemory } from "../recovery/request";
import { readThrough } from "../recovery/reading";
import { ok, Result } from "../result";
import { SharedRecord, SharingTimes, TIMES } from "../sharing/format";
import { RawRecord, recordOf, withFields, withWholeLists } from "../sharing/rawRecord";
import { Operation } from "../util/operation";
import { DEFAULT_RETRY, ONE_TRY, Retry } from "../util/retry";
import { Subscribable } from "../util/signal";
import { DAY_SECONDS } from "../util/timing";
import { DropInWait } from "./dropInWait";
import { collectsOf } from "./frontServer";
import { FrontSession } from "./frontSession";

/** Which store a front end opens, and what it hears of it. */
export interface FrontStoreOptions extends Required<DataStoreHooks> {
	readonly name: string;
	readonly scope?: string;
	/** Whose servers share the records. */
	readonly library: keyof typeof TIMES;
	/** Whether only this server has the records. Such a store may have the name of a real one. */
	readonly isLocal: boolean;
	/** How long a load waits for a lock, in seconds. */
	readonly lockWaitSeconds: number;
	/** The data for a key whose record has none yet; undefined if no load wants it. Does not yield. */
	readonly templateOf: (key: string) => object | undefined;
	/** A commit of this key's session could not finish, and the session has to end. Does not yield. */
	readonly onUnfinished: (key: string) => void;
	/** The server closes: sessions hand over their last changes, and then the store is closed. May yield. */
	readonly beforeClose: () => void;
	/** The store is closed. May yield until `deadline` on the platform's clock. */
	readonly afterClose: (deadline: number) => void;
}

/** What a {@link FrontStore.rewrite} has found, and written. */
export interface Rewritten {
	readonly before: RawRecord;
	readonly after?: RawRecord;
	/** If nothing was written: when the record last was, in Unix seconds on the store's clock. */
	readonly writtenAt?: number;
}

/** A record as a load would find it. */
export interface Viewed {
	readonly record: RawRecord;
	/** What its holder has changed beside the data. The record has that already. */
	readonly carried?: Carried;
}

/** The originals keep no room for ids or an inbox, and what they have stored has to be saved again. */
export const MOST_DATA_BYTES = VALUE_BYTES - 1024;

/** The originals pause for 20 s at most, and a receipt must not wait longer for the end of an outage. */
const RETRY: Retry = { ...DEFAULT_RETRY, backgroundSeconds: 20 };

/** An overwrite may bring open requests back, or end them. */
function fenced(record: RawRecord): RawRecord {
	return record.Meta !== undefined ? withRequestFence(record as SharedRecord) : record;
}

const ignore = (): void => {};

/** A store of shared records, with Baton's locks and tails, for a front end that has another API. */
export class FrontStore {
	/** How servers of the other library are dealt with. May be changed at any time. */
	public readonly times: SharingTimes;
	/** The record of an open session has new `GlobalUpdates`. */
	public readonly onNudge: Subscribable<[key: string]>;
	/** Only for escrows and the messages of trades. */
	public readonly parts: DriverParts<object>;
	private readonly sharing: SharingLink<object>;

	/** Throws if the name or scope is invalid, or this server has the store already. Does not yield. */
	public constructor(
		private readonly platform: Platform,
		private readonly options: FrontStoreOptions,
	) {
		const { name, scope, isLocal, templateOf } = options;
		const server = serverState(platform);
		const traits = { isShared: !isLocal, isDataStore: !isLocal, usesHttp: false };
		const settings = readOptions<object>({
			name,
			scope,
			defaults: {},
			shareWith: options.library,
			backend: (context) => dataStoreBackend(context, options, traits),
			markers: "DataStore",
			studio: "live",
			handoff: !isLocal,
			lockWaitSeconds: options.lockWaitSeconds,
			// A play test has no tails, and each further autosave would be one more chance to part a gift.
			autosaveSeconds: platform.isStudio ? DAY_SECONDS : undefined,
		});
		// All play tests are one server, so that a hard Stop locks nobody out.
		const jobId = platform.isStudio ? "Studio" : server.jobId;
		this.parts = new DriverParts(
			{
				...settings,
				retry: RETRY,
				codec: FIELD_CODEC,
				maxDataBytes: MOST_DATA_BYTES,
				hasForeignApi: true,
				isLocal,
				templateOf,
			},
			platform,
			server,
			jobId,
			{
				handOver: ignore,
				hasLeft: () => false,
				onLost: ignore,
				onReacquire: ignore,
				onBarred: ({ key }) => options.onUnfinished(key),
			},
		);
		this.sharing = this.parts.sharing!;
		const { context } = this.parts;
		context.waiterOf = (key) => new DropInWait(context, this.sharing.foreign, key);
		// The originals wait for any answer, so tries that are given up would make a load slower than theirs.
		context.loadsWait = "patient";
		this.times = this.sharing.times;
		this.onNudge = this.sharing.onNudge;
		const { place } = context.store;
		if (!server.enter(isLocal ? undefined : place, (deadline) => this.closeBy(deadline))) {
			error(
				`Baton: this server uses the store "${place}" through another API already; use one for each store`,
				0,
			);
		}
		if (!isLocal) this.parts.messages.start();
	}

	/** Starts heartbeats, tails and periodic writes, unless the store is local or the server closes. Does not yield. */
	public start(): void {
		const { platform, parts } = this;
		const server = serverState(platform);
		if (this.options.isLocal || server.isClosing()) return;
		// Connections end with the script whose thread has made them.
		platform.task.spawn(() => {
			const { scheduler } = server.sharedKernel();
			parts.link.enter();
			parts.runOn(scheduler);
			parts.link.start(scheduler);
			const { tails } = parts.context;
			if (tails === undefined) return;
			if (tails.scanned.isEmpty())
				tails.onCollect.connect(() => collectsOf(platform).fire(tails.hasUnscannedAhead()));
			tails.scanned.add(parts.context.store.place);
		});
	}

	/**
	 * Takes the lock of a key, as long as `isWanted`. This server's last session of it must have ended. Yields.
	 * Errors: those of `driver.load`.
	 */
	public load(key: string, waitsForLock: boolean, isWanted: () => boolean): Result<FrontSession> {
		const { opener, context } = this.parts;
		const opened = opener.open({ key, waitsForLock, localSeconds: this.options.lockWaitSeconds, isWanted });
		return opened.success ? ok(new FrontSession(opened.value, context.gate)) : opened;
	}

	/** Whether a failed load may still write its record, to give the lock back. Does not yield. */
	public isGivingBack(): boolean {
		return this.parts.acquirer.isGivingBack();
	}

	/** Tells the developer of a load that is given up. Does not yield. */
	public warnOfLoad(key: string, cause: BatonError): void {
		this.parts.context.gate.hints.loadFailed(key, cause);
	}

	/** Loads and releases a key, which finishes its commit and shares its record. Yields. Returns whether that has worked. */
	public settle(key: string): boolean {
		const opened = this.parts.opener.open({ key, waitsForLock: true, localSeconds: 0, isWanted: () => true });
		if (!opened.success) this.warnOfLoad(key, opened.error);
		return opened.success && opened.value.profile.release().success;
	}

	/** Yields while joins, saves and sales need the server's last reads, unless it `isCancelled`. Returns false if they still do. */
	public giveWay(isCancelled: () => boolean): boolean {
		return this.parts.context.store.budget?.giveWayToAll(isCancelled) ?? true;
	}

	/** Yields until the server has a request for a message. */
	public awaitMessageTurn(isClosing: () => boolean): void {
		this.parts.messages.messenger.outbox.awaitTurn(isClosing);
	}

	/** One try to read a record with its holder's tail, and with the outcome of a decided commit. Writes nothing. Yields. */
	public view(key: string): Result<Viewed | undefined> {
		const { context } = this.parts;
		const memory = new KeyMemory(context);
		const found = readThrough(context, key, { purpose: "peek", memory, retry: ONE_TRY, pause: (why) => why });
		if (!found.success) return found;
		const { record } = found.value;
		if (record === undefined) return ok(undefined);
		const { data, attached } = SHARED_CODEC.unpack(record.Data as object);
		const carried = attached.CKCarried;
		return ok({ record: withFields({ ...record, Data: data }, carried ?? {}), carried });
	}

	/** Unix seconds on the store's clock, or on this server's while that is not known. Does not yield. */
	public now(): number {
		return this.sharing.raw.now() ?? this.platform.time();
	}

	/** One try to change a record whoever holds it. `change` is pure, and returns undefined to write nothing. Yields. */
	public rewrite(
		key: string,
		change: (record: RawRecord) => RawRecord | undefined,
		waiting: Waiting = "nobody",
		operation?: Operation,
	): Result<Rewritten> {
		const transform: Transform<Rewritten> = (value, info) => {
			const before = recordOf(value);
			const after = change(before);
			if (after === undefined) return { report: { before, writtenAt: info?.updatedTime } };
			const { UserIds = info?.userIds ?? [], RobloxMetaData = info?.metadata ?? {} } = after;
			return {
				write: withWholeLists(fenced(after)),
				userIds: UserIds,
				metadata: RobloxMetaData,
				report: { before, after },
			};
		};
		const answer = this.sharing.raw.update(key, waiting, transform, operation);
		return answer.success ? ok(answer.value.report) : answer;
	}

	/** The same for a commit's step on anybody's key. It counts as throttled if it would take the reads that its owner needs. */
	public rewriteAsStep(
		key: string,
		change: (record: RawRecord) => RawRecord | undefined,
		operation: Operation,
	): Result<Rewritten> {
		return this.parts.context.store.sparing(key, "caller", "step", (onValue) => {
			const measured = (record: RawRecord): RawRecord | undefined => {
				onValue(record);
				return change(record);
			};
			return this.rewrite(key, measured, "caller", operation);
		});
	}

	/** One try to learn how a transaction has ended. With `aborts`, an undecided one is aborted. Yields. */
	public outcomeOf(tx: string, aborts: boolean): Outcome | undefined {
		const { markers } = this.parts.context;
		const found = aborts ? markers.decide(tx, "aborted", ONE_TRY) : markers.read(tx);
		return found.success ? found.value : undefined;
	}

	/** Has the holder of a record look at it again. Does not yield. */
	public nudge(record: RawRecord): void {
		this.sharing.nudge(record);
	}

	/** Erases a record's unsaved changes from its holder's log. Yields. Errors: `roblox`. */
	public eraseTail(key: string, { Lock }: RawRecord): Result<undefined> {
		const { observer, store } = this.parts.context;
		if (Lock?.Presence === undefined) return ok(undefined);
		return internalsOf(observer!).peers.erase(Lock.JobId, { driver: store.place, key, token: Lock.Token });
	}

	private closeBy(deadline: number): boolean {
		this.options.beforeClose();
		const closed = this.parts.closeBy(deadline);
		this.options.afterClose(deadline);
		return closed.success;
	}
}
