import { Platform } from "../platform/platform";
import { SHUTDOWN } from "../util/timing";

/** Stop waiting once no player has left for this long, since a shutdown may never fire `PlayerRemoving`. */
const QUIET_SECONDS = 1;
const POLL_SECONDS = 0.05;

export interface Playing {
	readonly active: boolean;
}

/**
 * Yields while players leave a closing server, since the game's `PlayerRemoving` handlers may still edit their
 * profiles. Each profile is released as soon as its player leaves.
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
