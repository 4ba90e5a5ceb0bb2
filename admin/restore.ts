import {
	BatonError,
	erasedSince,
	err,
	gameDataIn,
	isAmong,
	isShared,
	ok,
	purchaseIdsOf,
	RawRecord,
	recordIn,
	restore,
	Restored as RestoreReport,
	Result,
	shapeOf,
	Snapshot,
	snapshotAt,
	StoredLock,
	StoredRecord,
	withTagsOf,
} from "../src/internal";
import { DeskStore } from "./deskStore";
import { effectsOf, shardOf, withSerials } from "./escrowEffects";
import { appliedIds } from "./globalUpdates";
import { toIso } from "./isoTime";
import { lookOf, metaTagsOf, partsOfId } from "./look";
import { Sparse } from "./protocol";
import { openRequestsIn } from "./requests";
import { waitingAfter, waitingIn } from "./stillWaiting";
import { takeOver } from "./takeOver";
import { Restoration, Restored, RestorePreview } from "./types";
import { firstResult, refusalIfUndone, keepCopy, Target } from "./undo";
import { isUnmoved } from "./unmoved";

/** A record as a load would have found it at a moment. Yields. Errors: `not_found`, and those of `snapshotAt`. */
export function recordAt(desk: DeskStore, key: string, unixSeconds: number, abandons?: string): Result<Snapshot> {
	const found = snapshotAt(desk.context([]), key, unixSeconds, abandons);
	if (!found.success) return found;
	if (found.value !== undefined) return ok(found.value);
	const { name: store } = desk.store;
	const reset =
		desk.keys.userOf(key) !== undefined
			? "the player instead, use baton erase"
			: "the key instead, call driver.erase in the game";
	const message = `Baton: store "${store}" has no version of "${key}" at or before ${toIso(unixSeconds)}, so nothing was restored. Choose a time that baton versions lists. To reset ${reset}`;
	return err(new BatonError("not_found", message, { store, key }));
}

/** What putting `snapshot` in place of `current` does. Pure. */
function restorationOf(
	key: string,
	{ record, info }: Snapshot,
	current: StoredRecord | undefined,
	repeated: boolean,
): Restoration {
	const { Inbox = [], TransactionIds = [] } = record.Meta;
	const known = [...appliedIds(record), ...Inbox.map(({ Id }) => Id)];
	const now = (repeated ? undefined : (current as RawRecord | undefined)) ?? {};
	const bought = purchaseIdsOf(record);
	const takenBack = [
		...appliedIds(now).mapFiltered((id) => (isAmong(id, known) ? undefined : partsOfId(id).id)),
		...(now.Meta?.TransactionIds ?? []).filter((id) => !TransactionIds.includes(id)),
		...purchaseIdsOf(now).filter((id) => !bought.includes(id)),
	];
	return { key, data: gameDataIn(record.Data), versionAt: info.updatedTime ?? 0, takenBack, repeated };
}

/** Returns an error if a version from before the move to Baton cannot replace the stored value. Pure. */
function misfit(desk: DeskStore, key: string, { record }: Snapshot, stored: unknown): BatonError | undefined {
	const shape = shapeOf(stored);
	if (!isUnmoved(record) || isShared(stored) || isUnmoved(stored) || stored === undefined || shape.kind === "other")
		return undefined;
	const why =
		shape.kind === "record"
			? "a DataDriver without shareWith has since imported the record. Only your game can convert the version, so call restoreAt there"
			: "the key now holds only messages for a DataDriver. Run baton reopen --to handler first, or call restoreAt in the game";
	const message = `Baton: nothing was changed: that version of "${key}" was written by ProfileStore or ProfileService, and ${why}`;
	return new BatonError("unsupported", message, { store: desk.store.name, key, retryable: false });
}

/** What {@link restoreSnapshot} would do. Writes nothing. Yields. Errors: `not_found`, `unsupported`, `roblox`. */
export function preview(
	desk: DeskStore,
	key: string,
	{ snapshot, id, evenIfErased }: Target,
): Result<Sparse<RestorePreview>> {
	const found = desk.store.readRetried(key);
	if (!found.success) return found;
	if (evenIfErased !== true && shapeOf(found.value?.value).kind === "nothing")
		return err(erasedSince(desk.store.name, key));
	const current = recordIn(found.value?.value);
	const repeated = current?.Meta.RestoreIds?.includes(id) === true;
	const problem = repeated
		? refusalIfUndone(desk, key, current, id)
		: misfit(desk, key, snapshot, found.value?.value);
	if (problem !== undefined) return err(problem);
	const now = lookOf(desk, key, found.value);
	const metaTags = metaTagsOf(withTagsOf(snapshot.record, current ?? snapshot.record));
	const requests = openRequestsIn(snapshot.record.Data);
	const shard = shardOf(desk, key);
	if (!shard.success) return shard;
	const effects = repeated ? {} : withSerials(desk, effectsOf(current, snapshot.record, shard.value));
	const messages = repeated ? waitingIn(current) : waitingAfter(snapshot, found.value?.value);
	return ok({ ...restorationOf(key, snapshot, current, repeated), ...effects, ...messages, now, metaTags, requests });
}

/**
 * Restores a snapshot's data, once per `id`. Asks any holder to release the lock, which kicks its player, and takes the
 * lock after 20 s without a response. Yields. Errors: `roblox`, and those of an unfinished trade or transaction.
 */
export function restoreSnapshot(
	desk: DeskStore,
	key: string,
	{ snapshot, id, evenIfErased }: Target,
): Result<Restored> {
	const time = desk.learnTime();
	if (!time.success) return time;
	const shard = shardOf(desk, key);
	if (!shard.success) return shard;
	let taken: StoredLock | undefined;
	let hasWritten = false as boolean;
	const store = desk.guarded((written, value, change) => {
		if (written !== key || !("userIds" in change)) return undefined;
		// Record any lock that is taken, including by a write that finishes a trade. Its holder's logged changes are
		// lost, because the admin tools cannot read MemoryStore.
		const before = recordIn(value);
		if (before?.Lock?.Tx !== true && recordIn(change.write)?.Lock === undefined) taken = before?.Lock ?? taken;
		if (before?.Meta.ReleasedToken === taken?.Token) taken = undefined;
		const { restored } = change.report as { readonly restored?: RestoreReport };
		if (restored === undefined) return undefined;
		const problem = misfit(desk, key, snapshot, value);
		if (problem !== undefined) return problem;
		const { versionAt, takenBack } = restorationOf(key, snapshot, restored.replaced, false);
		const effects = effectsOf(restored.replaced, snapshot.record, shard.value);
		const result = { ...effects, versionAt, takenBack, droppedTailOf: taken?.JobId };
		const kept =
			value !== undefined
				? keepCopy(desk, key, id, restored.replaced ?? value, change.userIds, result)
				: undefined;
		if (kept?.success === false) return kept.error;
		hasWritten = true;
		return undefined;
	}, isUnmoved(snapshot.record));
	const context = { ...desk.context([]), store };
	const resolver = takeOver(desk, context, key);
	const done = restore(context, { key, snapshot, id, evenIfErased, whenFree: (attempt) => resolver.run(attempt) });
	if (done.success) {
		const { record, replaced, isRepeated } = done.value;
		const undone = refusalIfUndone(desk, key, record, id);
		if (undone !== undefined) return err(undone);
		const first = isRepeated ? firstResult(desk, key, id) : ok(undefined);
		if (!first.success) return first;
		const restoration = restorationOf(key, snapshot, replaced, isRepeated);
		const effects = isRepeated ? {} : withSerials(desk, effectsOf(replaced, snapshot.record, shard.value));
		return ok({
			...restoration,
			...effects,
			...waitingIn(record),
			id,
			droppedTailOf: taken?.JobId,
			first: first.value && withSerials(desk, first.value),
		});
	}
	const landed = hasWritten
		? ` The restore may still have been saved. It is safe to repeat with the id "${id}".`
		: "";
	const dropped = taken !== undefined ? ` The unsaved changes of server ${taken.JobId} may be lost.` : "";
	return err(new BatonError(done.error.type, done.error.message + landed + dropped, done.error));
}
