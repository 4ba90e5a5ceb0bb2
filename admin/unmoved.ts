import { Backend, ok, ReadRecord, Result, SHARED, SharedRecord, StoredMeta, Transform } from "../src/internal";

// A record is *unmoved* if only ProfileStore or ProfileService has written it. The admin tools cannot know whether the
// game will share or import it, so they read it as a shared record and write it back without `Meta`.

interface Fields extends Partial<SharedRecord> {
	/** `IsUnmoved` is never stored in a record. */
	readonly Meta?: StoredMeta & { readonly IsUnmoved?: true };
	/** `Meta.RestoreIds` of a record without `Meta`. Both libraries keep fields that they do not know. */
	readonly CKRestoreIds?: ReadonlyArray<string>;
}

function fieldsOf(value: unknown): Fields {
	return typeIs(value, "table") ? value : {};
}

/** Returns true if a value that the admin tools have read is, or was, an unmoved record. Pure. */
export function isUnmoved(value: unknown): boolean {
	const { Meta } = fieldsOf(value);
	return typeIs(Meta, "table") && Meta.IsUnmoved === true;
}

/** Adds a temporary `Meta` to an unmoved record. Returns any other value unchanged. Pure. */
function withMeta(value: unknown): unknown {
	const stored = fieldsOf(value);
	const { Data, Meta, MetaData, GlobalUpdates } = stored;
	if (Meta !== undefined || !typeIs(GlobalUpdates, "table")) return value;
	const meta = { Turn: 0, Migrations: [], IsUnmoved: true };
	// Only messages, for a user who has never played.
	if (Data === undefined && MetaData === undefined) return { ...stored, Data: {}, Meta: { ...meta, IsNew: true } };
	if (!typeIs(Data, "table") || !typeIs(MetaData, "table")) return value;
	const session = MetaData.ActiveSession;
	return session === undefined || typeIs(session, "table")
		? { ...stored, Meta: { ...meta, KeepsOut: SHARED } }
		: value;
}

/** Moves `CKRestoreIds` into `Meta.RestoreIds`. Pure. */
function withRestoreIds(value: unknown): unknown {
	const stored = fieldsOf(value);
	const { Meta, CKRestoreIds } = stored;
	if (!typeIs(Meta, "table") || !typeIs(CKRestoreIds, "table")) return value;
	const RestoreIds = [...(Meta.RestoreIds ?? []), ...CKRestoreIds];
	return { ...stored, CKRestoreIds: undefined, Meta: { ...Meta, RestoreIds } };
}

function withoutMeta(value: unknown): unknown {
	const record = fieldsOf(value);
	return isUnmoved(value) ? { ...record, Meta: undefined, CKRestoreIds: record.Meta!.RestoreIds } : value;
}

function seen(found: Result<ReadRecord | undefined>): Result<ReadRecord | undefined> {
	if (!found.success || found.value === undefined) return found;
	return ok({ ...found.value, value: withRestoreIds(withMeta(found.value.value)) });
}

type Method = (backend: Backend, ...args: Array<unknown>) => unknown;

/** Wraps a backend to read unmoved records as shared ones. Updates see them as invalid unless `changesThem` is set. */
export function unmovedBackend(inner: Backend, changesThem: boolean): Backend {
	const backend: Backend = {
		name: inner.name,
		traits: inner.traits,
		hasStoreTime: inner.hasStoreTime,
		update<R>(key: string, transform: Transform<R>) {
			return inner.update<R>(key, (value, info) => {
				const change = transform(withRestoreIds(changesThem ? withMeta(value) : value), info);
				return "userIds" in change ? { ...change, write: withoutMeta(change.write) } : change;
			});
		},
		read(key: string, fresh: boolean) {
			return seen(inner.read(key, fresh));
		},
	};
	const [from, to] = [inner, backend] as unknown as Array<Map<string, Method>>;
	for (const name of ["remove", "listKeys", "listFirstKeys", "listVersions", "readAt"]) {
		const method = from.get(name);
		if (method === undefined) continue;
		to.set(name, (_, ...args) => {
			const answer = method(inner, ...args);
			return name === "readAt" ? seen(answer as Result<ReadRecord | undefined>) : answer;
		});
	}
	return backend;
}
