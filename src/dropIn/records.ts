import {
	BatonError,
	doubling,
	earlierChangesOf,
	err,
	followOutside,
	GlobalUpdate,
	GlobalUpdates,
	hasCommit,
	inOwnThread,
	isClosed,
	logWarning,
	ok,
	POST_ID_LENGTH,
	RawRecord,
	recordOf,
	Result,
	retried,
	Rewritten,
	signed,
	stayOutside,
	updatesOf,
	Waiting,
	withId,
	withoutSession,
	withUpdates,
} from "../frontEnd/entry";
import { copyOf } from "./copy";
import { Stored } from "./rawStore";
import { StoreDriver } from "./storeDriver";

/** As the originals pause. */
const RETRY = doubling(1, 20);
/** A session that an overwrite finds within so many seconds of its call counts as one from before, unless its view is as new. */
const PROMPT_SECONDS = 0.75;

/** What a view has seen of a record's sessions. */
export interface Seen extends Pick<Stored, "readAt"> {
	/** The record's `SessionLoadCount` then. */
	readonly loads?: number;
}

/** Whether Baton has to load the record first: to finish a transaction, or to add the other libraries' fields. */
function needsLoad(record: RawRecord): boolean {
	return isClosed(record) && (record.MetaData === undefined || hasCommit(record));
}

/** Reads and writes without a session. Every method yields, and comes after this server's own release of the key. */
export class Records {
	public constructor(private readonly driver: StoreDriver) {}

	/** Undefined if nothing is stored, or the server closes. */
	public read(key: string, version?: string): Stored | undefined {
		const { raw, core, library } = this.driver;
		if (library.isClosing) return undefined;
		return this.retrying(key, () => {
			if (!core.giveWay(() => library.isClosing)) return "again";
			if (version !== undefined) return this.readVersion(key, version);
			const [fine, stored] = pcall(() => raw.read(key));
			if (!fine) return "again";
			return stored !== undefined ? this.completed(key, stored) : undefined;
		});
	}

	/** Changes the key's messages, and tells its holder. Undefined if the store refuses them, or the server closes. */
	public post(key: string, change: (updates: GlobalUpdates) => GlobalUpdates): GlobalUpdates | undefined {
		const { library, core } = this.driver;
		followOutside(library.platform, "A message", "Send afterwards, or right in the function of TradeAsync");
		if (library.isClosing) return undefined;
		// A try whose answer is lost may have landed.
		const id = library.platform.http.GenerateGUID(false).sub(1, POST_ID_LENGTH);
		const hasLanded = ({ CKPosted }: RawRecord): boolean => CKPosted?.includes(id) === true;
		let isHeld = true;
		return this.retrying(key, () => {
			if (isHeld) earlierChangesOf(library.platform).awaitWritten();
			isHeld = false;
			const answer = library.track(() => {
				core.awaitMessageTurn(() => library.isClosing);
				return this.write(key, "nobody", (record) =>
					hasLanded(record) || (isClosed(record) && record.MetaData === undefined)
						? undefined
						: {
								...record,
								GlobalUpdates: change(updatesOf(record)),
								CKPosted: withId(record.CKPosted, id),
							},
				);
			});
			if (!answer.success) return answer.error.retryable !== false ? "again" : undefined;
			const { before, after = before } = answer.value;
			if (!hasLanded(after)) return core.settle(key) ? "again" : undefined;
			this.tellHolder(key, before);
			return updatesOf(after);
		});
	}

	/** As {@link post}, for new updates without their ids. Returns whether they are stored. */
	public append(key: string, updates: ReadonlyArray<GlobalUpdate>): boolean {
		const most = this.mostWaiting();
		return this.post(key, (stored) => withUpdates(stored, updates, most)) !== undefined;
	}

	/** How many messages a record keeps. Does not yield. */
	public mostWaiting(): number {
		const { name, constants } = this.driver.library;
		return name === "ProfileStore" ? constants.MAX_MESSAGE_QUEUE : math.huge;
	}

	/**
	 * Replaces the record, and ends any session of it. Works in a shutdown too. It makes one try, as the originals do: games
	 * take `OnError` for a failure, and edit the record once more.
	 */
	public overwrite(
		key: string,
		{ loads, readAt = -math.huge }: Seen,
		change: (record: RawRecord) => RawRecord,
	): void {
		const { library, core, id } = this.driver;
		const { platform } = library;
		stayOutside(platform, "An overwrite");
		// Fenced by the count, so that a write that lands late cannot end a later session.
		const attempt = (known: number | undefined): Result<Rewritten> =>
			this.write(key, "forever", (record) =>
				needsLoad(record) || (record.MetaData?.SessionLoadCount ?? 0) !== (known ?? 0)
					? undefined
					: withoutSession(change(record)),
			);
		inOwnThread(platform, () => {
			this.awaitOwnRelease(key);
			const calledAt = platform.clock();
			let answer = attempt(loads);
			if (answer.success && answer.value.after === undefined) {
				// Sessions from before the call are meant to be overwritten, as by a rollback.
				const { before, writtenAt = math.huge } = answer.value;
				const seconds = platform.clock() - calledAt;
				const isPrompt = seconds <= PROMPT_SECONDS && calledAt - readAt > PROMPT_SECONDS;
				const isEarlier = isPrompt || writtenAt <= core.now() - seconds;
				if (!needsLoad(before)) {
					if (isEarlier) answer = attempt(before.MetaData?.SessionLoadCount);
				} else if ((isEarlier || before.Meta!.Turn === loads) && core.settle(key)) {
					// The load that settles a record counts as one.
					answer = attempt(before.Meta!.Turn + 1);
				}
			}
			if (!answer.success) return;
			if (answer.value.after !== undefined) return this.tellHolder(key, answer.value.before);
			const why = needsLoad(answer.value.before) ? "a trade is not finished" : "a session has begun since";
			const message = `Baton: "${key}" in store "${id.name}" was not overwritten: ${why}. Read it again, and repeat the edit`;
			logWarning(platform, "overwrite_rejected", message, { store: id.name, key });
			library.onError.fire(message, id.name, key);
		});
	}

	/** Makes one try. Returns whether it has worked. */
	public remove(key: string): boolean {
		const { raw, core, library } = this.driver;
		stayOutside(library.platform, "A removal");
		const remove = (): boolean => {
			const record = raw.read(key)?.record ?? {};
			if (needsLoad(record) && !core.settle(key)) return false;
			// The log goes first, because only the record's lock names the server that has the tail (rule T5.11).
			const erased = core.eraseTail(key, record);
			if (!erased.success) {
				logWarning(library.platform, "removal_failed", signed(erased.error.message), erased.error);
				return false;
			}
			raw.remove(key);
			this.tellHolder(key, record);
			return true;
		};
		return !library.isClosing && this.retrying(key, () => pcall(remove)[1] === true) === true;
	}

	private readVersion(key: string, version: string): Stored | undefined {
		const live = this.driver.raw.live();
		if (live === undefined) return undefined;
		const [fine, value, info] = pcall(() => live.GetVersionAsync(key, version));
		if (fine) return info !== undefined ? { record: recordOf(value), info } : undefined;
		logWarning(
			this.driver.library.platform,
			"request_failed",
			`Baton: version "${version}" of "${key}" could not be read: ${value}`,
			{ store: this.driver.id.name, key },
		);
		return undefined;
	}

	/** Adds what a server has not saved, and the outcome of a decided trade: an overwrite would void both. */
	private completed(key: string, stored: Stored): Stored | "again" {
		const { record, info } = stored;
		if (record.Lock?.Presence === undefined && !hasCommit(record)) return stored;
		const { library, core, id } = this.driver;
		if (library.platform.isStudio && record.Lock?.Presence !== undefined) {
			logWarning(
				library.platform,
				"studio_live_profile",
				`Baton: "${key}" in store "${id.name}" is open on a live server, whose unsaved play Studio cannot read. ` +
					`Overwriting it now would drop that, and could double a gift; edit it from a live server`,
				{ store: id.name, key },
			);
		}
		const viewed = core.view(key);
		if (!viewed.success) return viewed.error.retryable === true ? "again" : stored;
		return viewed.value !== undefined ? { ...copyOf(viewed.value), info } : stored;
	}

	/** Makes one try. */
	public write(
		key: string,
		waiting: Waiting,
		change: (record: RawRecord) => RawRecord | undefined,
	): Result<Rewritten> {
		const { library, core } = this.driver;
		const answer = library.track(() => core.rewrite(key, change, waiting));
		if (!answer.success && answer.error.retryable === false)
			logWarning(library.platform, "request_failed", signed(answer.error.message), answer.error);
		return answer;
	}

	private awaitOwnRelease(key: string): void {
		while (this.driver.sessions.get(key)?.awaitRelease(RETRY.longest!) === false);
	}

	/** Does not yield. */
	public tellHolder(key: string, record: RawRecord): void {
		const session = this.driver.sessions.get(key);
		if (session?.isActive() === true) session.fetchMessages();
		else this.driver.core.nudge(record);
	}

	/** Tries once, and again until the server closes. */
	private retrying<R>(key: string, attempt: () => R | "again"): R | undefined {
		const { library } = this.driver;
		const tryOnce = (): Result<R> => {
			this.awaitOwnRelease(key);
			const result = attempt();
			return result !== "again" ? ok(result) : err(new BatonError("roblox", "Baton: the store has not answered"));
		};
		const terms = { isCancelled: () => library.isClosing, changes: library.changes };
		const answer = inOwnThread(library.platform, () => retried(library.platform, RETRY, tryOnce, terms));
		return answer.success ? answer.value : undefined;
	}
}
