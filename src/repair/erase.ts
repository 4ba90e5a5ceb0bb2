import { KeyPage, ReadRecord } from "../backend/backend";
import { RESERVED_PREFIX } from "../backend/limits";
import { Store } from "../backend/store";
import { isTestPlayer } from "../backend/userIds";
import { BatonError } from "../errors";
import { recordIn } from "../record/shape";
import { StoredRecord } from "../record/types";
import { eraseCopies } from "../recovery/erasure";
import { forbidImport } from "../recovery/legacyLookup";
import { isPointer } from "../recovery/recovery";
import { err, ok, Result } from "../result";
import { retried } from "../util/threads/operation";
import { Retry } from "../util/threads/retry";

export interface EraseContext {
	readonly store: Store;
	readonly retry: Retry;
	readonly keys: {
		of(who: number | string): Result<string>;
		userOf(key: string): number | undefined;
	};
	/** True if the game imports old data for users without a record. `Meta.ImportsMissing` has the same effect. */
	readonly importsMissing?: boolean;
	/** Runs before a record is removed. An error ends the erasure. May yield. */
	readonly beforeRemoval?: (key: string, record: StoredRecord) => Result<unknown>;
	/** Called after a key is deleted, with the record that it held, if any. Must not yield. */
	readonly onRemoved: (key: string, record: StoredRecord | undefined) => void;
	/** The journals to look through, so that many erasures can share one list. Default: {@link listJournals}. */
	readonly journals?: () => Result<KeyPage>;
}

/** What an erasure has done. */
export interface Erased {
	/** The removed keys that held something. */
	readonly records: ReadonlyArray<string>;
	/** How many copies were taken out of the journals of crashed trades. */
	readonly copies: number;
	/** Keys that look like the user's save slots, but are not tagged with that user alone. They stay. */
	readonly skipped: ReadonlyArray<string>;
	/** False if the store has too many journals to list. A sweep reaches those that no record points at. */
	readonly sawAllJournals: boolean;
}

/**
 * Removes the record of a key, or the record and the save slots of a user, and their copies in journals. Idempotent.
 * Yields. Errors: `invalid_key`, `unsupported`, `roblox`.
 */
export function erase(context: EraseContext, who: number | string): Result<Erased> {
	const { store, keys } = context;
	const named = keys.of(who);
	if (!named.success) return named;
	const key = named.value;
	if (store.backend.remove === undefined) return unsupported(store, key, `remove "${key}". Nothing was changed.`);
	const erasure = new Erasure(context, typeIs(who, "number") ? who : keys.userOf(key));
	const steps = [
		() => erasure.removeMain(key),
		() =>
			typeIs(who, "number")
				? erasure.eachSlot(key, who, (slot, found) => erasure.remove(slot, found))
				: ok(undefined),
		() => erasure.searchJournals(),
	];
	for (const step of steps) {
		const done = step();
		if (!done.success) return done;
	}
	const { records, copies, skipped, sawAllJournals } = erasure;
	return ok({ records, copies, skipped, sawAllJournals });
}

/** Returns the save slots that {@link erase} would delete for a user, by key. Yields. Errors: those of `erase`. */
export function slotsOf(context: EraseContext, userId: number): Result<ReadonlyMap<string, ReadRecord>> {
	const named = context.keys.of(userId);
	if (!named.success) return named;
	const slots = new Map<string, ReadRecord>();
	const done = new Erasure(context, userId).eachSlot(named.value, userId, (key, found) => ok(slots.set(key, found)));
	return done.success ? ok(slots) : done;
}

/**
 * The journals that one request finds. Roblox pages over removed keys for 30 days, and every trade leaves one, so a whole
 * list would grow with the number of trades. Yields. Errors: `unsupported`, `roblox`.
 */
export function listJournals(store: Store): Result<KeyPage> {
	const { backend } = store;
	if (backend.listFirstKeys !== undefined) {
		const list = () => backend.listFirstKeys!(RESERVED_PREFIX);
		return store.within("the list of trades", RESERVED_PREFIX, "nobody", list);
	}
	const listed = listKeys(store, RESERVED_PREFIX);
	return listed.success ? ok({ keys: listed.value, isAll: true }) : listed;
}

function listKeys(store: Store, prefix: string): Result<ReadonlyArray<string>> {
	const { backend } = store;
	if (backend.listKeys === undefined) {
		const what =
			"list keys. The record is removed, but save slots and copies left by " +
			"crashed trades may remain; remove those in the backend";
		return unsupported(store, prefix, what);
	}
	return store.within("the list of keys", prefix, "nobody", () => backend.listKeys!(prefix));
}

function unsupported({ backend, name }: Store, key: string, what: string): Result<never> {
	const message = `Baton: the ${backend.name} backend of store "${name}" cannot ${what}`;
	return err(new BatonError("unsupported", message, { store: name, key, retryable: false }));
}

/** The steps of one erasure, and its tally. All of them yield. */
class Erasure implements Erased {
	public readonly records = new Array<string>();
	public readonly skipped = new Array<string>();
	public copies = 0;
	public sawAllJournals = false;
	/**
	 * Includes keys that were already empty: Roblox or an earlier call may have deleted a record but not its copies.
	 */
	private readonly removed = new Array<string>();

	public constructor(
		private readonly context: EraseContext,
		private readonly userId: number | undefined,
	) {}

	public removeMain(key: string): Result<undefined> {
		const { context, userId } = this;
		const found = this.read(key);
		if (!found.success) return found;
		const imports = context.importsMissing === true || recordIn(found.value?.value)?.Meta.ImportsMissing === true;
		if (imports && userId !== undefined) {
			const forbidden = this.retried(() => forbidImport(context.store, userId));
			if (!forbidden.success) return forbidden;
		}
		return this.remove(key, found.value);
	}

	/** Calls `take` for each of a user's save slots. Their keys match `mainKey` up to the end of the user id. */
	public eachSlot(
		mainKey: string,
		userId: number,
		take: (key: string, found: ReadRecord) => Result<unknown>,
	): Result<undefined> {
		const [upToId] = mainKey.match(`^.*${math.abs(userId)}`);
		const prefix = (upToId as string | undefined) ?? mainKey;
		const listed = this.retried(() => listKeys(this.context.store, prefix));
		if (!listed.success) return listed;
		for (const key of listed.value) {
			const isLongerId = key.find("^%d", prefix.size() + 1)[0] !== undefined;
			if (key === mainKey || isLongerId) continue;
			const found = this.read(key);
			if (!found.success) return found;
			if (found.value === undefined) continue;
			const { userIds } = found.value.info;
			// Accept untagged keys for Studio's test players, whose ids are never stored as tags.
			if ((userIds.isEmpty() && !isTestPlayer(userId)) || userIds.some((id) => id !== userId)) {
				this.skipped.push(key);
				continue;
			}
			const taken = take(key, found.value);
			if (!taken.success) return taken;
		}
		return ok(undefined);
	}

	public searchJournals(): Result<undefined> {
		const { store, journals = () => listJournals(store) } = this.context;
		const listed = this.retried(journals);
		if (!listed.success) return listed;
		this.sawAllJournals = listed.value.isAll;
		for (const journalKey of listed.value.keys) {
			const erased = this.eraseIn(journalKey);
			if (!erased.success) return erased;
		}
		return ok(undefined);
	}

	public remove(key: string, found: ReadRecord | undefined): Result<undefined> {
		const { store, beforeRemoval, onRemoved } = this.context;
		const record = recordIn(found?.value);
		const prepared = record !== undefined ? beforeRemoval?.(key, record) : undefined;
		if (prepared?.success === false) return prepared;
		const removed = this.retried(() => {
			const answer = store.within("the removal", key, "caller", () => store.backend.remove!(key));
			store.onWrite?.(key, answer.success);
			return answer;
		});
		if (!removed.success) return removed;
		this.removed.push(key);
		if (found !== undefined) this.records.push(key);
		onRemoved(key, record);
		// Erase the journal's copy last. Otherwise a load in between would treat the trade as settled and keep the
		// traded items.
		const pointer = record?.Meta.PendingTransaction;
		return isPointer(pointer) ? this.eraseIn(pointer.Key) : ok(undefined);
	}

	private eraseIn(journalKey: string): Result<undefined> {
		const erased = eraseCopies(this.context.store, journalKey, this.removed, this.userId);
		if (!erased.success) return erased;
		this.copies += erased.value;
		return ok(undefined);
	}

	private read(key: string): Result<ReadRecord | undefined> {
		return this.retried(() => this.context.store.read(key, "caller"));
	}

	private retried<R>(call: () => Result<R>): Result<R> {
		const { store, retry } = this.context;
		return retried(store.platform, retry, call);
	}
}
