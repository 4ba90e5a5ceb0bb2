import { ReadRecord, RecordVersion } from "../backend/backend";
import { Store } from "../backend/store";
import { BatonError } from "../errors";
import { err, ok, Result } from "../result";
import { retried } from "../util/threads/operation";
import { quickFor } from "../util/threads/retry";

/** A read that fails quickly is repeated. */
const PATIENCE = quickFor(10);
/** More versions than a journal or a marker gets. */
const DECISION_VERSIONS = 20;
/** Version times are whole milliseconds. Half of one keeps rounding from selecting the version before. */
const ROUNDING_SECONDS = 0.0005;

/** The stored versions of a key, newest first. Yields. Errors: `unsupported`, `roblox`. */
export function listVersions(store: Store, key: string, limit: number): Result<ReadonlyArray<RecordVersion>> {
	const { backend } = store;
	if (backend.listVersions === undefined) return err(noVersions(store));
	return store.within("the list of versions", key, "nobody", () => backend.listVersions!(key, limit));
}

/** The newest kept version from before `unixSeconds`. Yields. Errors: `unsupported`, `roblox`. */
export function readAt(store: Store, key: string, unixSeconds: number): Result<ReadRecord | undefined> {
	const { backend } = store;
	if (backend.readAt === undefined) return err(noVersions(store));
	return retried(store.platform, PATIENCE, () =>
		store.within("the read of an old version", key, "nobody", () => backend.readAt!(key, unixSeconds)),
	);
}

/** The values that a journal or marker has had, oldest first. `false` is a removal. Yields. Errors: as {@link readAt}. */
export function pastValues(store: Store, key: string): Result<ReadonlyArray<defined>> {
	const listed = retried(store.platform, PATIENCE, () => listVersions(store, key, DECISION_VERSIONS));
	if (!listed.success) return listed;
	const values = new Array<defined>();
	for (const { createdTime, deleted } of listed.value) {
		const found = deleted ? ok(undefined) : readAt(store, key, createdTime + ROUNDING_SECONDS);
		if (!found.success) return found;
		values.unshift(found.value?.value ?? false);
	}
	return ok(values);
}

function noVersions(store: Store): BatonError {
	const message =
		`Baton: the ${store.backend.name} backend of store "${store.name}" keeps ` +
		"no versions, so it cannot read or restore earlier data";
	return new BatonError("unsupported", message, { store: store.name });
}
