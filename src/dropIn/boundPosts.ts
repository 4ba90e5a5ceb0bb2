import {
	BatonError,
	Binding,
	BoundPost,
	Carrier,
	carriersOf,
	deferWithFallback,
	doubling,
	Envelope,
	err,
	GlobalUpdate,
	hasPost,
	isClosed,
	jsonBytes,
	MAX_DATA_BYTES,
	ok,
	Operation,
	pauseAfter,
	Post,
	RawRecord,
	Result,
	retried,
	StoredMessage,
	withoutPost,
	withPost,
	withTemplate,
} from "./core";
import { Records } from "./records";
import { StoreDriver } from "./storeDriver";

/** The backoff for polling a trade's commit marker, and for retrying the delivery of its messages. */
const RETRY = doubling(2, 60);
/**
 * Seconds after which the recipient's server assumes that the sender has crashed, and aborts its undecided trade. It is
 * long, because aborting the trade of a running server would drop the edits that its players have made since.
 */
const UNDECIDED_SECONDS = 3600;

/**
 * The messages that one trade sends to one key. If the recipient's record rejects them, this value is stored in the
 * sender's record, so field names must not change.
 */
interface PostValue {
	readonly Updates: ReadonlyArray<GlobalUpdate>;
	/**
	 * The initial `Data`, in case the messages go to a player who has no record yet. ProfileStore replaces a record
	 * without `Data`, which would drop them.
	 */
	readonly Template: object;
}

/** The state of storing a trade's messages in the recipient's record, shared by all tries. */
interface Posting {
	readonly key: string;
	readonly post: BoundPost;
	readonly template: object;
	/**
	 * True if a try may have stored the messages. The sender must then not keep a copy to forward later, or they could
	 * arrive twice (rule E11).
	 */
	mayBeStored: boolean;
}

const isUnshared = (record: RawRecord): boolean => isClosed(record) && record.MetaData === undefined;

/**
 * Stores the messages that a `TradeAsync` sends, and resolves those that a crashed server has left in a record.
 *
 * Invariant: such a message waits in the record's `CKBound` field, and moves to `GlobalUpdates` only once its trade has
 * committed.
 */
export class BoundPosts implements Carrier {
	public readonly place: string;
	public readonly context: Carrier["context"];
	/**
	 * The waiting messages that a thread is already resolving, as `<transaction id> <key>`, so that no second thread
	 * starts.
	 */
	private readonly served = new Set<string>();

	public constructor(
		private readonly driver: StoreDriver,
		private readonly records: Records,
	) {
		// A message that its sender keeps for later names this `place` as its destination. No driver's store has such a
		// name, so no driver tries to forward it.
		this.place = `${driver.core.parts.context.store.place}\nGlobalUpdates`;
		this.context = driver.library;
		if (!driver.id.isMock) carriersOf(driver.library.platform).set(this.place, this);
		driver.watches.onBound = (key, post) => this.watch(key, post);
	}

	/** Wraps all global updates for `key` as a single message that a trade's commit can send. Does not yield. */
	public postOf(key: string, Updates: ReadonlyArray<GlobalUpdate>, Template: object): Post {
		const value: PostValue = { Updates, Template };
		return { messenger: this, envelope: { key, name: "TradeAsync", value } };
	}

	public bind({ key, name, value }: Envelope, Tx: string, again?: StoredMessage): Binding {
		const { core, library } = this.driver;
		const { Updates, Template } = value as PostValue;
		const message: StoredMessage = { Id: Tx, Name: name };
		const post: BoundPost = { Tx, At: math.floor(core.now()), Updates };
		this.served.add(`${Tx} ${key}`);
		const posting: Posting = { key, post, template: Template, mayBeStored: again !== undefined };
		const bound = retried(library.platform, core.parts.context.retry, (operation) =>
			this.tryBind(posting, operation),
		);
		if (bound.success) return { message };
		if (posting.mayBeStored) return { message, problem: bound.error };
		this.leave(key, message);
		return { problem: bound.error };
	}

	public settle(key: string, message: StoredMessage, isCommitted: boolean): boolean {
		const { core, library } = this.driver;
		const attempt = (): Result<undefined> => {
			const settled = this.trySettle(key, message.Id, isCommitted);
			if (settled.success) this.leave(key, message);
			return settled;
		};
		if (retried(library.platform, core.parts.context.retry, attempt).success) return true;
		library.platform.task.spawn(() => retried(library.platform, RETRY, attempt));
		return false;
	}

	public leave(key: string, { Id }: StoredMessage): void {
		this.served.delete(`${Id} ${key}`);
	}

	/**
	 * Makes one attempt to store a trade's messages in the recipient's record. It does not wait for this server's
	 * release of that key, because the release may be waiting for this trade. Yields.
	 */
	private tryBind(posting: Posting, operation: Operation): Result<undefined> {
		const { core, library, id } = this.driver;
		const { key, post, template } = posting;
		const now = library.platform.time();
		let isGivenUp = false;
		const bound = (record: RawRecord): RawRecord | undefined => {
			// Write nothing if this transform runs after its request has timed out. The next try may be rejected, and
			// the sender would then keep and forward a message that this run has already stored.
			if (isGivenUp || isUnshared(record)) return undefined;
			const after = withPost(record.Data === undefined ? withTemplate(record, template, now) : record, post);
			// Check the size here, because an error from the DataStore would count toward `IsCriticalState` on every
			// retry.
			if (after !== undefined && jsonBytes(library.platform.http, after) > MAX_DATA_BYTES) return undefined;
			posting.mayBeStored = true;
			return after;
		};
		const answer = library.track(() => core.rewriteAsStep(key, bound, operation));
		isGivenUp = true;
		if (!answer.success) return answer;
		const { before, after = before } = answer.value;
		// This response overrides earlier tries. If one of them accepted the messages and this one does not, the record
		// has changed in between, so the earlier write can no longer be applied.
		posting.mayBeStored = hasPost(after, post.Tx);
		if (posting.mayBeStored) return ok(undefined);
		const message =
			`Baton: "${key}" in store "${id.name}" cannot receive a message until it ` +
			`${isUnshared(before) ? "is shared with the original library" : "has room for one"}`;
		const retryable = isUnshared(before) && core.settle(key);
		return err(new BatonError("invalid_record", message, { store: id.name, key, retryable }));
	}

	/** Makes one try to deliver or drop the messages of transaction `tx`. Yields. */
	private trySettle(key: string, tx: string, isCommitted: boolean): Result<undefined> {
		const max = this.records.maxWaiting();
		const answer = this.records.write(key, "caller", (record) => withoutPost(record, tx, isCommitted, max));
		if (!answer.success) return answer;
		if (isCommitted) this.records.tellHolder(key, answer.value.before);
		return ok(undefined);
	}

	/**
	 * Polls the outcome of the trade that sent a message in `CKBound`, and then delivers or drops the message. Stops
	 * when this server no longer has the key open, or shuts down. Does not yield.
	 */
	private watch(key: string, { Tx, At }: BoundPost): void {
		const { library, core, watches } = this.driver;
		const { task: taskLibrary } = library.platform;
		const name = `${Tx} ${key}`;
		if (this.served.has(name)) return;
		this.served.add(name);
		const isBound = (): boolean =>
			watches.byKey.get(key)?.stored?.record.CKBound?.some((each) => each.Tx === Tx) === true;
		deferWithFallback(taskLibrary, () => {
			for (let polls = 1; isBound() && !library.isClosing; polls++) {
				const outcome = core.outcomeOf(Tx, core.now() - At > UNDECIDED_SECONDS);
				if (outcome !== undefined && this.trySettle(key, Tx, outcome === "committed").success) break;
				taskLibrary.wait(pauseAfter(RETRY, polls));
			}
			this.served.delete(name);
		});
	}
}
