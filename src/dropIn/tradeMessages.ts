import { GlobalUpdate, jsonBytes, LARGE_BYTES, perPlatform, Platform, Post } from "./core";
import { normalize, storedCopy } from "./normalize";
import { StoreContext } from "./stores";
import { TradeProblem } from "./storeTypes";

/** The messages that a trade's function sends to one key. */
interface Letter {
	readonly context: StoreContext;
	readonly key: string;
	readonly updates: Array<GlobalUpdate>;
}

const running = perPlatform((): { now?: { readonly mail: TradeMessages; readonly thread: thread } } => ({}));

/**
 * Collects the messages that the function of a `TradeAsync` sends.
 *
 * Invariant: no message is written before the trade's commit, and a cancelled trade sends none.
 */
export class TradeMessages {
	/**
	 * Set if one of the messages cannot be stored. The trade is then rejected before it starts, because it could never
	 * commit.
	 */
	public problem?: TradeProblem;
	private letters = new Array<Letter>();
	private bytes = 0;

	/** Returns the `TradeMessages` of the trade whose function is running in this thread, if any. Does not yield. */
	public static current(platform: Platform): TradeMessages | undefined {
		const { now } = running(platform);
		return now?.thread === coroutine.running() ? now.mail : undefined;
	}

	public constructor(private readonly platform: Platform) {}

	/** Makes this thread's messages join the trade, until {@link close}. Does not yield. */
	public open(): void {
		running(this.platform).now = { mail: this, thread: coroutine.running() };
	}

	public close(): void {
		running(this.platform).now = undefined;
	}

	/**
	 * Adds global updates for `key`. They get their ids on delivery. Returns true if they can be stored. Does not
	 * yield.
	 */
	public add(context: StoreContext, key: string, updates: ReadonlyArray<GlobalUpdate>): boolean {
		const { library, id } = context.driver;
		const report = library.reporter(id.name, key);
		const onLoss = (): void => {
			this.problem = "unstorable";
		};
		for (const update of updates)
			normalize(update[update.size() - 1], undefined, { root: "message", report, onLoss });
		if (this.problem !== undefined) return false;
		const copies = storedCopy(updates, () => {}) as Array<GlobalUpdate>;
		this.bytes += jsonBytes(this.platform.http, copies);
		if (this.bytes > LARGE_BYTES) this.problem = "too_large";
		const letter = this.letters.find((each) => each.context.driver === context.driver && each.key === key);
		if (letter !== undefined) for (const copy of copies) letter.updates.push(copy);
		else if (!copies.isEmpty()) this.letters.push({ context, key, updates: copies });
		return this.problem === undefined;
	}

	public isEmpty(): boolean {
		return this.letters.isEmpty();
	}

	/**
	 * Removes and returns the messages that are addressed to real DataStores, so that the trade's commit can send them.
	 * Does not yield.
	 */
	public takePosts(): ReadonlyArray<Post> {
		const durable = this.letters.filter(({ context }) => !context.driver.id.isMock);
		this.letters = this.letters.filter((letter) => !durable.includes(letter));
		return durable.map(({ context: { driver, posts, template }, key, updates }) =>
			posts.postOf(key, updates, storedCopy(template, driver.library.reporter(driver.id.name, key))),
		);
	}

	/**
	 * After the trade is stored, sends the messages that could not join its commit because one side is a mock store.
	 * Yields.
	 */
	public sendRest(): void {
		for (const { context, key, updates } of this.letters) context.records.append(key, updates);
	}
}
