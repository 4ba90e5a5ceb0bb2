import {
	BatonError,
	err,
	isAmong,
	ok,
	recordIn,
	restore,
	Restored,
	Result,
	Snapshot,
	snapshotAt,
	StoredLock,
	StoredRecord,
} from "../src/internal";
import { DeskStore } from "./deskStore";
import { toIso } from "./isoTime";
import { Look, lookOf, partsOfId } from "./look";
import { takeOver } from "./takeOver";
import { keepCopy, Target } from "./undo";

/** A record as a load would have found it at a moment. Yields. Errors: `not_found`, and those of `snapshotAt`. */
export function recordAt(desk: DeskStore, key: string, unixSeconds: number, abandons?: string): Result<Snapshot> {
	const found = snapshotAt(desk.context([]), key, unixSeconds, abandons);
	if (!found.success) return found;
	if (found.value !== undefined) return ok(found.value);
	const { name: store } = desk.store;
	const message = `Baton: store "${store}" has no data of "${key}" from up to ${toIso(unixSeconds)}. An account that is newer starts over by an erasure`;
	return err(new BatonError("not_found", message, { store, key }));
}

/** What a restore does. The fields are described in `server/src/desk/types.ts`. */
export interface Restoration {
	readonly key: string;
	readonly data: unknown;
	readonly versionAt: number;
	readonly takenBack: ReadonlyArray<string>;
	readonly repeated: boolean;
	readonly now?: Look;
	readonly id?: string;
	readonly droppedTailOf?: string;
}

/** What putting `snapshot` in place of `current` does. Pure. */
function restorationOf(
	key: string,
	{ record, info }: Snapshot,
	current: StoredRecord | undefined,
	repeated: boolean,
): Restoration {
	const { MessageIds = [], Inbox = [], TransactionIds = [] } = record.Meta;
	const known = [...MessageIds, ...Inbox.map(({ Id }) => Id)];
	const now = repeated ? undefined : current?.Meta;
	const takenBack = [
		...(now?.MessageIds ?? []).mapFiltered((id) => (isAmong(id, known) ? undefined : partsOfId(id).id)),
		...(now?.TransactionIds ?? []).filter((id) => !TransactionIds.includes(id)),
	];
	return { key, data: record.Data, versionAt: info.updatedTime ?? 0, takenBack, repeated };
}

/** What {@link putBack} would do. Writes nothing. Yields. Errors: `roblox`. */
export function preview(desk: DeskStore, key: string, { snapshot, id }: Target): Result<Restoration> {
	const found = desk.store.readRetried(key);
	if (!found.success) return found;
	const current = recordIn(found.value?.value);
	const repeated = current?.Meta.RestoreIds?.includes(id) === true;
	return ok({ ...restorationOf(key, snapshot, current, repeated), now: lookOf(desk, key, found.value) });
}

/**
 * Puts a snapshot's data back, once for each `id`. If a server has the record, that server is asked to release it, and its
 * player is kicked; after 20 s without an answer the record is taken. Yields. Errors: `roblox`, and those of an unfinished
 * trade or transaction.
 */
export function putBack(desk: DeskStore, key: string, { snapshot, id }: Target): Result<Restoration> {
	const time = desk.learnTime();
	if (!time.success) return time;
	let taken: StoredLock | undefined;
	let hasWritten = false as boolean;
	const store = desk.guarded((written, value, change) => {
		if (written !== key || !("userIds" in change)) return undefined;
		// Also the write that finishes a trade takes the lock. The desk cannot read MemoryStore, so the tail does not come along.
		const before = recordIn(value);
		if (before?.Lock?.Tx !== true && recordIn(change.write)?.Lock === undefined) taken = before?.Lock ?? taken;
		if (before?.Meta.ReleasedToken === taken?.Token) taken = undefined;
		const { restored } = change.report as { readonly restored?: Restored };
		if (restored === undefined) return undefined;
		const kept =
			value !== undefined ? keepCopy(desk, key, id, restored.replaced ?? value, change.userIds) : undefined;
		if (kept?.success === false) return kept.error;
		hasWritten = true;
		return undefined;
	});
	const context = { ...desk.context([]), store };
	const clearing = takeOver(desk, context, key);
	const done = restore(context, { key, snapshot, id, whenFree: (attempt) => clearing.run(attempt) });
	if (done.success) {
		const { replaced, isRepeated } = done.value;
		return ok({ ...restorationOf(key, snapshot, replaced, isRepeated), id, droppedTailOf: taken?.JobId });
	}
	const landed = hasWritten ? ` The restore may be stored all the same: repeat it with the id "${id}".` : "";
	const dropped = taken !== undefined ? ` What server ${taken.JobId} had not saved may be lost.` : "";
	return err(new BatonError(done.error.type, done.error.message + landed + dropped, done.error));
}
