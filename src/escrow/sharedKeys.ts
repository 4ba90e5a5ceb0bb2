import { DriverParts } from "../driver/driverParts";
import { storeBeside } from "../driver/storePlace";
import { DataGate } from "../record/dataGate";
import { MessageRules } from "../record/inbox/messageRules";
import { ResolverContext } from "../recovery/context";
import { logWarning } from "../util/diagnostics/warnings";
import { ConditionVariable } from "../util/threads/conditionVariable";
import { deferWithFallback } from "../util/threads/defer";
import { Archive, ARCHIVE_STORE } from "./archive";
import { overloaded } from "./escrowErrors";
import { KeyQueue } from "./keyQueue";

export const STOCK_STORE = "CKStock";

/** The usual seconds that a server waits to write a key that 30 servers share. */
const FAIR_SECONDS = 9;
/** Baton warns once that wait reaches this many seconds. */
const OVERLOAD_SECONDS = 30;

/** The keys of one store that decide requests. Nothing here yields unless it says so. */
export class SharedKeys {
	private readonly queues = new Map<string, KeyQueue>();
	/** How many payments are being saved whose requests go to this store. */
	private saving = 0;
	private readonly saved: ConditionVariable;
	/** The most shards that a warning has asked for. */
	private advised = 0;

	public constructor(
		public readonly context: ResolverContext<object>,
		private readonly archive: Archive,
		private readonly isLoadedHere: (key: string) => boolean,
	) {
		this.saved = new ConditionVariable(context.store.platform);
	}

	/**
	 * Returns the queue for `key`, which is one of `shards` that share a load. Do not keep it across a yield, because
	 * an idle queue is discarded.
	 */
	public queueOf(key: string, shards = 1): KeyQueue {
		const known = this.queues.get(key);
		if (known !== undefined) return known;
		const queue = new KeyQueue(
			{
				context: this.context,
				archive: this.archive,
				isLoadedHere: this.isLoadedHere,
				awaitPayments: (deadline) => this.saved.until(() => this.saving === 0, deadline),
				onWait: (busy, seconds) => this.noteWait(busy, seconds, shards),
				onIdle: (idle) => this.queues.delete(idle),
			},
			key,
		);
		this.queues.set(key, queue);
		return queue;
	}

	/**
	 * Runs `save`, which stores a player's payment and yields. Meanwhile, writes of this driver's shared keys wait
	 * briefly, so that the player's request can join the next batch.
	 */
	public whileSaving<R>(save: () => R): R {
		this.saving += 1;
		const result = save();
		this.saving -= 1;
		// Defer waking the keys' queues, so that the caller can add its request first.
		deferWithFallback(this.context.store.platform.task, () => this.saved.tell());
		return result;
	}

	private noteWait(key: string, seconds: number, shardsNow: number): void {
		if (seconds < OVERLOAD_SECONDS) return;
		const { store, metric } = this.context;
		const shards = math.ceil((shardsNow * seconds) / FAIR_SECONDS);
		metric("escrow.overloaded", seconds);
		if (shards < 2 * this.advised) return;
		this.advised = shards;
		logWarning(store.platform, "escrow_overloaded", overloaded({ store: store.name, key }, seconds, shards), {
			store: store.name,
			key,
		});
	}
}

type Parts = DriverParts<object>;

/** Returns a getter for a value that is created once per driver, on first use. */
export function perDriver<R extends object>(make: (parts: Parts) => R): (parts: Parts) => R {
	return (parts) => {
		if (!parts.made.has(make)) parts.made.set(make, make(parts));
		return parts.made.get(make) as R;
	};
}

const archiveOf = perDriver(
	({ settings, context }) => new Archive(storeBeside(settings, context.store, ARCHIVE_STORE)),
);

export const keysOf = perDriver(
	(parts) => new SharedKeys(parts.context, archiveOf(parts), (key) => parts.slots.get(key) !== undefined),
);

/** Returns the store of stock shards for a players' driver. Shards are records, but need no driver of their own. */
export const shardsBeside = perDriver((parts) => {
	const store = storeBeside(parts.settings, parts.context.store, STOCK_STORE);
	const { platform } = store;
	const gate = new DataGate<object>({ name: STOCK_STORE, defaults: { Sold: 0 }, migrations: [] }, platform);
	const messages = new MessageRules(gate, platform);
	const context = { ...parts.context, store, gate, messages, saved: () => {}, recovered: undefined };
	return new SharedKeys(context, archiveOf(parts), () => false);
});
