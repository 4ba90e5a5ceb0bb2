import { BatonError, withPrefix } from "../errors";
import { Platform } from "../platform/platform";
import { err, ok, Result } from "../result";
import { logWarning } from "../util/diagnostics/warnings";
import { perPlatform } from "../util/perPlatform";
import { Backend, RecordVersion } from "./backend";
import { BackendContext } from "./factory";
import { CLOCK_KEY } from "./limits";
import { traitsOf } from "./traits";

/**
 * Whether this Studio session can reach DataStores. One setting covers all stores, so they share the result. Undefined
 * until the first response.
 */
const access = perPlatform((): { isThere?: boolean } => ({}));

/** Whether a backend keeps its records in memory, by choice or by the fallback. Yields if Studio has not found out yet. */
export function isInMemory(backend: Backend, platform: Platform): boolean {
	const { isDataStore, isShared } = traitsOf(backend);
	if (!platform.isStudio || !isDataStore) return !isShared;
	if (access(platform).isThere === undefined) backend.read(CLOCK_KEY, true);
	return access(platform).isThere === false;
}

/**
 * Studio's backend: `primary`, unless it turns out at first use that this place cannot reach the data stores (API
 * access is off, the place is not published, or Roblox knows no universe for it). Then every store is kept in `memory`,
 * with one warning for all. Never used on a live server.
 */
export function studioFallback(primary: Backend, memory: Backend, { platform }: BackendContext): Backend {
	const reached = access(platform);
	function run<R>(call: (backend: Backend) => Result<R>): Result<R> {
		if (reached.isThere === false) return call(memory);
		const answer = call(primary);
		if (answer.success) {
			reached.isThere = true;
			return answer;
		}
		const { error: problem } = answer;
		if (problem.kind !== "noAccess") return answer;
		if (reached.isThere === true) {
			// Too late to fall back: memory lacks the records of open profiles. Access may return, so retry.
			return err(new BatonError("roblox", problem.message, { ...problem, kind: "retryable", retryable: true }));
		}
		if (reached.isThere === undefined) {
			reached.isThere = false;
			const what =
				"Studio cannot reach DataStores, so all data is kept in memory and discarded when you press Stop";
			logWarning(platform, "studio_in_memory", withPrefix(`${what}: ${problem.message}`));
		}
		return call(memory);
	}
	return {
		name: primary.name,
		traits: primary.traits,
		hasStoreTime: primary.hasStoreTime,
		update(key, transform) {
			const answer = run((backend) => backend.update(key, transform));
			// `hasStoreTime` promises the time of a write, and no message is sent without it.
			const lacksTime = answer.success && answer.value.wrote && reached.isThere === false;
			return lacksTime ? ok({ ...answer.value, updatedTime: platform.time() }) : answer;
		},
		read(key, fresh) {
			return run((backend) => backend.read(key, fresh));
		},
		remove(key) {
			return run((backend) => backend.remove!(key));
		},
		listKeys(prefix) {
			return run((backend) => backend.listKeys!(prefix));
		},
		listFirstKeys(prefix) {
			return run(
				(backend) =>
					backend.listFirstKeys?.(prefix) ?? ok({ keys: memory.listKeys!(prefix).unwrap(), isAll: true }),
			);
		},
		listVersions(key, limit) {
			return run<ReadonlyArray<RecordVersion>>((backend) => backend.listVersions!(key, limit));
		},
		readAt(key, unixSeconds) {
			return run((backend) => backend.readAt!(key, unixSeconds));
		},
	};
}
