import { Platform } from "../platform/platform";
import { StoredLock } from "../record/types";

/**
 * Returns true if the holder of `lock` keeps a write-ahead log that this server cannot read. Studio has a MemoryStore
 * of its own, in which a live server's heartbeat and log only look absent (rule S28). Pure.
 */
export function isLogHidden({ isStudio }: Pick<Platform, "isStudio">, lock: StoredLock | undefined): boolean {
	return isStudio && lock?.Presence !== undefined;
}
