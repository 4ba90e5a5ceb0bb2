import { Store } from "../backend/store";
import { BatonError } from "../errors";
import { internalsOf } from "../handoff/handoff";
import { heldTimeOf, Shape, shapeOf } from "../record/shape";
import { DeepReadonly } from "../data/deepReadonly";
import { Entered, entryOf, withTaken } from "../record/entry";
import { StoredRecord } from "../record/types";
import { ok, Result } from "../result";
import { tailFor } from "../tails/generation";
import { invariant } from "../util/invariant";
import { retried } from "../util/operation";
import { Retry } from "../util/retry";
import { logWarning } from "../util/warnings";
import { withCommittedMessages } from "./boundMessages";
import { Clearing } from "./clearing";
import { KeyMemory } from "./request";
import { ClearingContext } from "./context";

/** What was found stored. */
export interface Found<T extends object> {
	/** Absent where nothing is stored, or no Baton record yet. */
	readonly record?: StoredRecord;
	/** In this server's format, checked and frozen; the defaults where nothing is stored. */
	readonly data: DeepReadonly<T>;
	readonly from: Entered["from"];
}

/** What is stored under a key now; undefined if the store does not answer. Yields. */
export function lookAt(store: Store, key: string): Shape | undefined {
	const found = store.readSparing(key, "caller");
	return found.success ? shapeOf(found.value?.value) : undefined;
}

/** One look at a record. */
export interface Look {
	/** See `Purpose` in `clearing.ts`. */
	readonly purpose: "fetch" | "peek";
	/** Whether to add what the record's holder has not saved. Default: with `peek`. */
	readonly withTail?: boolean;
	readonly memory: KeyMemory;
	/** How often the store is asked. */
	readonly retry: Retry;
	/** Pauses while a transaction is undecided. Yields. Returns the error to end with, or undefined for another look. */
	readonly pause: (why: BatonError) => BatonError | undefined;
}

/**
 * The data of a key as a load would find them, without writing to the record: a committed trade or transaction that is
 * yet to reach the record counts, any other leaves the data as stored. Yields.
 *
 * Errors: `invalid_record`, `outdated`, `migration_mismatch`, `migration_failed`, `invalid_data`, `tx_marker_invalid`,
 * `unresolved_transaction` where a trade's pointer leads nowhere, `roblox`.
 */
export function readThrough<T extends object>(context: ClearingContext<T>, key: string, look: Look): Result<Found<T>> {
	const { store, gate } = context;
	const { purpose, memory, retry, pause, withTail = purpose === "peek" } = look;
	// A peek is not repeated.
	const waiting = purpose === "peek" ? "nobody" : "caller";
	const clearing = new Clearing(context, {
		key,
		purpose,
		memory,
		token: "",
		pause: (why, { obstacle, atOnce }) => {
			if (obstacle === undefined) return why;
			return atOnce ? undefined : pause(why);
		},
	});
	const enter = (): Result<Entered> =>
		clearing.run<Entered>(({ decided, trade, elsewhere }) => {
			const read = retried(store.platform, retry, () => store.readSparing(key, waiting, "lookup"));
			if (!read.success) return read;
			const value = read.value?.value;
			const heldTime = heldTimeOf(value, read.value?.info.updatedTime);
			const entry = entryOf(value, heldTime, gate.rules, {
				decided,
				trade,
				elsewhere,
				keyInfo: read.value?.info,
			});
			// Without a claim no lock is looked at, so none is the reader's own.
			invariant(entry.keep !== "mine" && entry.keep !== "released", "a reader has no lock");
			return ok(entry.keep === undefined ? { through: entry } : { obstacle: entry });
		});
	const entered = withTail ? withHolderTail(context, key, enter) : enter();
	if (!entered.success) return entered;
	const { record, from } = entered.value;
	// A fetch shows what the next flush will find, and that reads no markers.
	const settled = purpose === "peek" ? withCommittedMessages(context.markers, record) : record;
	const delivered = context.messages.dataOf(key, settled);
	if (!delivered.success) return delivered;
	return ok({ record: from === "record" ? record : undefined, data: delivered.value.data, from });
}

/** What `enter` finds, with what the record's holder has not saved. Warns if that cannot be read. Yields. */
function withHolderTail<T extends object>(
	context: ClearingContext<T>,
	key: string,
	enter: () => Result<Entered>,
): Result<Entered> {
	const { store, gate, observer } = context;
	const entered = enter();
	const lock = entered.success ? entered.value.record.Lock : undefined;
	if (!entered.success || lock?.Presence === undefined || observer === undefined) return entered;
	const tails = internalsOf(observer).peers.read(lock.JobId, lock.Presence);
	const gap = tails.success ? tails.value.gap : tails.error.message;
	if (gap !== undefined) {
		logWarning(
			store.platform,
			"peek_incomplete",
			`Baton: the peek of "${key}" in store "${store.name}" may lack what server ${lock.JobId} has not saved: ${gap}`,
			{ store: store.name, key },
		);
	}
	if (!tails.success) return entered;
	const tail = tailFor(tails.value, { driver: store.place, key }, lock.Token);
	const patched = (found: Entered): Entered => {
		const { Lock } = found.record;
		if (Lock === undefined) return found;
		const { record } = withTaken(found.record, { verdict: "stale", lock: Lock }, tail, gate.rules.problemOf);
		// A newer version of the game may have migrated the tail.
		const isReadable = record !== found.record && entryOf(record, undefined, gate.rules, {}).keep === undefined;
		return isReadable ? { ...found, record } : found;
	};
	const newest = patched(entered.value);
	if (newest !== entered.value) return ok(newest);
	// A save between the two reads leaves the record too old for the tail.
	const again = enter();
	return again.success ? ok(patched(again.value)) : again;
}
