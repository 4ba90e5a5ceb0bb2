import {
	BatonError,
	Binding,
	BoundPost,
	Carrier,
	carriersOf,
	doubling,
	Envelope,
	err,
	GlobalUpdate,
	hasPost,
	isClosed,
	jsonBytes,
	MOST_DATA_BYTES,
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
} from "../frontEnd/entry";
import { Records } from "./records";
import { StoreDriver } from "./storeDriver";

/** The pauses between two looks at a marker, and between late tries to settle. */
const RETRY = doubling(2, 60);
/** Seconds after which an undecided trade is taken for one whose server has crashed. An abort would drop a living one's edits. */
const UNDECIDED_SECONDS = 3600;

/** The value of a message to one key. A sender's record may keep it, so field names are the stored format. */
interface PostValue {
	readonly Updates: ReadonlyArray<GlobalUpdate>;
	/** A record without data gets it: the originals would drop the bound messages otherwise. */
	readonly Template: object;
}

/** A post on its way to a record. */
interface Posting {
	readonly key: string;
	readonly post: BoundPost;
	readonly template: object;
	/** Then its sender must not keep it too (rule E11). */
	mayBeStored: boolean;
}

const isUnshared = (record: RawRecord): boolean => isClosed(record) && record.MetaData === undefined;

/** Stores the messages of `TradeAsync` in one store's records, and sees to those that a crash has left there. */
export class BoundPosts implements Carrier {
	public readonly place: string;
	public readonly context: Carrier["context"];
	/** The transactions and keys that a thread looks after. */
	private readonly served = new Set<string>();

	public constructor(
		private readonly driver: StoreDriver,
		private readonly records: Records,
	) {
		// No driver has this place, so an older release leaves such a kept message alone.
		this.place = `${driver.core.parts.context.store.place}\nGlobalUpdates`;
		this.context = driver.library;
		if (!driver.id.isMock) carriersOf(driver.library.platform).set(this.place, this);
		driver.watches.onBound = (key, post) => this.watch(key, post);
	}

	/** These updates as one message of a commit. Does not yield. */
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

	/** Makes one try. It waits for no release of the key, which may wait for this commit. Yields. */
	private tryBind(posting: Posting, operation: Operation): Result<undefined> {
		const { core, library, id } = this.driver;
		const { key, post, template } = posting;
		const now = library.platform.time();
		let isGivenUp = false;
		const bound = (record: RawRecord): RawRecord | undefined => {
			// A late run must not store what the sender keeps for the next try's refusal.
			if (isGivenUp || isUnshared(record)) return undefined;
			const after = withPost(record.Data === undefined ? withTemplate(record, template, now) : record, post);
			// The store's own refusal would count towards the critical state, at each try to send it on.
			if (after !== undefined && jsonBytes(library.platform.http, after) > MOST_DATA_BYTES) return undefined;
			posting.mayBeStored = true;
			return after;
		};
		const answer = library.track(() => core.rewriteAsStep(key, bound, operation));
		isGivenUp = true;
		if (!answer.success) return answer;
		const { before, after = before } = answer.value;
		// A record that refuses it has changed since any run that took it, whose write can land no more.
		posting.mayBeStored = hasPost(after, post.Tx);
		if (posting.mayBeStored) return ok(undefined);
		const message = `Baton: "${key}" in store "${id.name}" takes no message until it ${isUnshared(before) ? "is shared" : "has room"}`;
		const retryable = isUnshared(before) && core.settle(key);
		return err(new BatonError("invalid_record", message, { store: id.name, key, retryable }));
	}

	/** Makes one try. Yields. */
	private trySettle(key: string, tx: string, isCommitted: boolean): Result<undefined> {
		const most = this.records.mostWaiting();
		const answer = this.records.write(key, "caller", (record) => withoutPost(record, tx, isCommitted, most));
		if (!answer.success) return answer;
		if (isCommitted) this.records.tellHolder(key, answer.value.before);
		return ok(undefined);
	}

	/** Asks a post's marker for as long as this server has the key. Does not yield. */
	private watch(key: string, { Tx, At }: BoundPost): void {
		const { library, core, watches } = this.driver;
		const { task: taskLibrary } = library.platform;
		const name = `${Tx} ${key}`;
		if (this.served.has(name)) return;
		this.served.add(name);
		const isBound = (): boolean =>
			watches.byKey.get(key)?.stored?.record.CKBound?.some((each) => each.Tx === Tx) === true;
		taskLibrary.defer(() => {
			for (let looks = 1; isBound() && !library.isClosing; looks++) {
				const outcome = core.outcomeOf(Tx, core.now() - At > UNDECIDED_SECONDS);
				if (outcome !== undefined && this.trySettle(key, Tx, outcome === "committed").success) break;
				taskLibrary.wait(pauseAfter(RETRY, looks));
			}
			this.served.delete(name);
		});
	}
}
