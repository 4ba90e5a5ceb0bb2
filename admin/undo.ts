import { BatonError, err, isUtf8, KEY_BYTES, ok, recordIn, Result, Snapshot, StoredRecord } from "../src/internal";
import { DeskStore } from "./deskStore";
import { Restored } from "./types";

/** An undo is itself a restore, whose id is this prefix plus the id of the restore that it reverts. */
const UNDO = "undo:";
const KIND = "CKUndo";

/** What a restore has replaced. Stores keep one version an hour, so the restore itself may overwrite the only other copy. */
interface UndoCopy {
	readonly Kind: typeof KIND;
	readonly Key: string;
	readonly Id: string;
	readonly Record: unknown;
	/** The restore's result. Copies of format 3 do not have it. */
	readonly Result?: FirstResult;
}

/** A restore's result, which is returned again if the restore is repeated. */
type FirstResult = NonNullable<Restored["first"]>;

/** The snapshot to restore, and the restore's idempotency key. */
export interface Target {
	readonly snapshot: Snapshot;
	readonly id: string;
	readonly evenIfErased?: boolean;
}

/** Returns an undo copy's key. It looks like a save slot, so that any erasure of the user deletes it too. Pure. */
function copyKey(key: string, id: string): string {
	let hash = 0;
	for (const [_, code] of utf8.codes(key + id)) hash = (hash * 65_599 + code) % 2 ** 32;
	const suffix = string.format("/%s%08x", KIND, hash);
	let start = key.sub(1, KEY_BYTES - suffix.size());
	while (!isUtf8(start)) start = start.sub(1, -2);
	return start + suffix;
}

/** Whether a key is named like a copy. Pure. */
export function isCopyKey(key: string): boolean {
	return key.find(`/${KIND}${string.rep("%x", 8)}$`)[0] !== undefined;
}

/** Whether a stored value is an undo copy. Pure. */
export function isCopy(value: unknown): value is UndoCopy {
	return typeIs(value, "table") && (value as Partial<UndoCopy>).Kind === KIND;
}

/** What restore `id` did, if its copy is still there. Yields. Errors: `roblox`. */
export function firstResult({ store }: DeskStore, key: string, id: string): Result<FirstResult | undefined> {
	const found = store.readRetried(copyKey(key, id));
	if (!found.success) return found;
	const copy = found.value?.value;
	return ok(isCopy(copy) && copy.Key === key && copy.Id === id ? copy.Result : undefined);
}

/** A target that changes nothing, if the record remembers restore `id`. Yields. */
export function doneBefore({ store }: DeskStore, key: string, id: string): Target | undefined {
	const found = store.readRetried(key);
	if (!found.success) return undefined;
	const record = recordIn(found.value?.value);
	return record?.Meta.RestoreIds?.includes(id) === true
		? { snapshot: { record, info: found.value!.info }, id }
		: undefined;
}

/** Stores what restore `id` is about to replace. Yields. Errors: `roblox`. */
export function keepCopy(
	desk: DeskStore,
	key: string,
	id: string,
	replaced: unknown,
	tags: ReadonlyArray<number>,
	result: FirstResult,
): Result<unknown> {
	const userId = desk.keys.userOf(key, tags);
	const write: UndoCopy = { Kind: KIND, Key: key, Id: id, Record: replaced, Result: result };
	const change = { write, userIds: userId !== undefined ? [userId] : tags, metadata: {}, report: undefined };
	return desk.store.update(copyKey(key, id), "caller", () => change);
}

/** Returns the error for a repeat of restore `id`, if that has been undone. The repeat would restore nothing. Pure. */
export function refusalIfUndone(
	{ store }: DeskStore,
	key: string,
	record: StoredRecord | undefined,
	id: string,
): BatonError | undefined {
	if (record?.Meta.RestoreIds?.includes(UNDO + id) !== true) return undefined;
	const message = `Baton: nothing was restored: the restore "${id}" of "${key}" has been undone. To restore again, give a new --id (the option id)`;
	return new BatonError("invalid_data", message, { store: store.name, key });
}

/** Returns the target that undoes restore `wanted`, or else the last one. Yields. Errors: `not_found`, `roblox`. */
export function undoTarget(desk: DeskStore, key: string, wanted?: string): Result<Target> {
	const { store } = desk;
	const missing = (why: string): Result<Target> =>
		err(new BatonError("not_found", `Baton: nothing was undone: "${key}" ${why}`, { store: store.name, key }));
	const current = store.readRetried(key);
	if (!current.success) return current;
	const ids = recordIn(current.value?.value)?.Meta.RestoreIds ?? [];
	if (wanted === undefined && ids.isEmpty())
		return missing("has not been restored, and undo reverts only a restore. Check the user id and the store");
	const id = wanted ?? ids[0].gsub(`^${UNDO}`, "")[0];
	const isUndone = ids.includes(UNDO + id);
	if (!isUndone && !ids.includes(id))
		return missing(
			`does not remember a restore "${id}". Check the id, or run baton restore with a time before that restore`,
		);
	const found = store.readRetried(copyKey(key, id));
	if (!found.success) return found;
	const value = found.value?.value;
	const copy: Partial<UndoCopy> = typeIs(value, "table") ? value : {};
	const record = copy.Key === key && copy.Id === id ? recordIn(copy.Record) : undefined;
	if (record === undefined && isUndone)
		return ok({ snapshot: { record: recordIn(current.value!.value)!, info: current.value!.info }, id: UNDO + id });
	if (record === undefined)
		return missing(
			`has no copy from before restore "${id}". Either there was no record then, the game made the restore, or a sweep removed the copy. If there was a record, run baton restore with a time before it`,
		);
	return ok({ snapshot: { record, info: found.value!.info }, id: UNDO + id });
}
