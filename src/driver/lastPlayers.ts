import { Platform } from "../platform/platform";
import { SHUTDOWN } from "../util/timing";

/** Seconds without a leave after which no more are expected: a shutdown need not fire `PlayerRemoving` at all. */
const QUIET_SECONDS = 1;
const POLL_SECONDS = 0.05;

/** The profile of a player. */
export interface Playing {
	readonly active: boolean;
}

/**
 * Yields while the players of a closing server leave, since the game's `PlayerRemoving` handlers may still edit these
 * profiles. Each leave releases its own at once.
 */
export function awaitLeaving(platform: Platform, profiles: ReadonlyArray<Playing>): void {
	const latest = platform.clock() + SHUTDOWN.leavers;
	let quietAt = platform.clock() + QUIET_SECONDS;
	let open = profiles;
	while (!open.isEmpty() && platform.clock() < math.min(quietAt, latest)) {
		platform.task.wait(POLL_SECONDS);
		const still = open.filter(({ active }) => active);
		if (still.size() < open.size()) quietAt = platform.clock() + QUIET_SECONDS;
		open = still;
	}
}
