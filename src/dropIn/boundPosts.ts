import {
	BatonError,
	BoundPost,
	doubling,
	err,
	GlobalUpdate,
	hasPost,
	isClosed,
	ok,
	pauseAfter,
	Post,
	RawRecord,
	Result,
	withoutPost,
	withPost,
	withTemplate,
} from "../frontEnd/entry";
import { Records } from "./records";
import { StoreDriver } from "./storeDriver";

/** The pauses between two looks at a marker. */
const RETRY = doubling(2, 60);
/** Seconds after which an undecided trade is taken for one whose server has crashed. An abort would drop a living one's edits. */
const UNDECIDED_SECONDS = 3600;

/** Stores the messages of `TradeAsync` in one store's records, and sees to those that a crash has left there. */
export class BoundPosts {
	/** The transactions and keys that a thread looks after. */
	private readonly served = new Set<string>();

	public constructor(
		private readonly driver: StoreDriver,
		private readonly records: Records,
	) {
		driver.watches.onBound = (key, post) => this.watch(key, post);
	}

	/** A commit's share for these messages. A record without data gets `template`: the originals would drop the field. */
	public postOf(key: string, Updates: ReadonlyArray<GlobalUpdate>, template: object): Post {
		return {
			bind: (Tx) => {
				this.served.add(`${Tx} ${key}`);
				return this.bind(key, { Tx, At: math.floor(this.driver.core.now()), Updates }, template);
			},
			settle: (tx, isCommitted) => {
				const settled = this.settle(key, tx, isCommitted);
				if (settled.success) this.served.delete(`${tx} ${key}`);
				return settled;
			},
		};
	}

	/** Makes one try. It waits for no release of the key, which may wait for this commit. Yields. */
	private bind(key: string, post: BoundPost, template: object): Result<undefined> {
		const { core, library, id } = this.driver;
		const now = library.platform.time();
		const bound = (record: RawRecord): RawRecord | undefined => {
			if (isClosed(record) && record.MetaData === undefined) return undefined;
			return withPost(record.Data === undefined ? withTemplate(record, template, now) : record, post);
		};
		const answer = this.records.write(key, "caller", bound);
		if (!answer.success) return answer;
		if (hasPost(answer.value.after ?? answer.value.before, post.Tx)) return ok(undefined);
		const message = `Baton: "${key}" in store "${id.name}" takes no message until it is shared`;
		return err(new BatonError("invalid_record", message, { store: id.name, key, retryable: core.settle(key) }));
	}

	/** Makes one try. Yields. */
	private settle(key: string, tx: string, isCommitted: boolean): Result<undefined> {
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
				if (outcome !== undefined && this.settle(key, Tx, outcome === "committed").success) break;
				taskLibrary.wait(pauseAfter(RETRY, looks));
			}
			this.served.delete(name);
		});
	}
}
