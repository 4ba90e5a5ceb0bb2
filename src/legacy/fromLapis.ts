import { LegacyFormat, LegacyKeyInfo, NO_KEY_INFO, WithKeepOut } from "./importLegacy";
import { deadAfter, LegacyOptions, purchaseReader, noteUnknownOptions } from "./legacyOptions";

/** Its LOCK_EXPIRE: the age of a record's last write after which its own servers take a lock. */
const LOCK_EXPIRE_SECONDS = 30 * 60;

/** A record as Lapis stores it. */
interface Stored {
	readonly data?: unknown;
	readonly migrationVersion?: unknown;
	readonly lockId?: unknown;
}

/** More migrations than any game has: a load that knows fewer than the last compatible version fails at once. */
const NEVER = 1e9;

/** Fields that keep servers with Lapis away from a record. */
export const KEEPS_OUT_LAPIS = { migrationVersion: NEVER, lastCompatibleVersion: NEVER };

/**
 * Takes over the records of Lapis, for the option `importLegacy`, while servers on Lapis still run.
 *
 * Baton takes over a record when no server has its lock, or when its last write is over 30 minutes old
 * (`deadAfterSeconds`). Until then a load answers `profile_locked`. After that, servers with Lapis refuse the record,
 * as saved by a newer version. They also refuse the records of new players. Do not call `collection:remove` on them any
 * more: it removes records without looking at locks.
 *
 * `convert` gets the data of the document, how many of Lapis's migrations have changed them, and the key's user ids and
 * metadata. It returns the data, or undefined to refuse the record. It may run more than once, and
 * must not yield or change anything else.
 */
export function fromLapis<T>(
	convert: (data: unknown, migrationVersion: number, key: LegacyKeyInfo) => T | undefined,
	options?: LegacyOptions,
): WithKeepOut<LegacyFormat<T>> {
	const deadAfterSeconds = deadAfter("fromLapis", LOCK_EXPIRE_SECONDS, options);
	const purchasesIn = purchaseReader("fromLapis", options);
	const format: WithKeepOut<LegacyFormat<T>> = {
		library: "Lapis",
		read: (value, key = NO_KEY_INFO) => {
			if (!typeIs(value, "table")) return undefined;
			const { data: saved, migrationVersion, lockId } = value as Stored;
			if (saved === undefined || !typeIs(migrationVersion, "number")) return undefined;
			const purchaseIds = purchasesIn(saved, value);
			const data = convert(saved, migrationVersion, key);
			if (data === undefined) return undefined;
			return {
				data,
				purchaseIds,
				lock: lockId !== undefined ? { holder: tostring(lockId), deadAfterSeconds } : undefined,
			};
		},
		keepOut: KEEPS_OUT_LAPIS,
	};
	return noteUnknownOptions(format, "fromLapis", options);
}
