import { logWarning, MARKER_STORE, Platform, RESERVED_PREFIX, storeWatchOf, TAILS_NAME, Waiter } from "../core";

/** A load is reported once it has waited `long` seconds, or if it is given up after `givenUp`. */
const WAIT_SECONDS = { long: 120, givenUp: 30 };
/** A failed request explains a load's wait for this many seconds. */
const RECENT_SECONDS = 15;
const POLL_SECONDS = 5;

/**
 * Logs `load_failed` once if failing requests keep a load waiting. The drop-ins retry such loads, often without a
 * deadline, so no error would name the cause. `isGivenUp` is called once `ended` is resolved. Does not yield.
 */
export function watchLoad(
	platform: Platform,
	{ store, key }: { readonly store: string; readonly key: string },
	ended: Waiter<unknown>,
	isGivenUp: () => boolean,
): void {
	const { clock } = platform;
	const began = clock();
	let last = { at: -math.huge, cause: "" };
	const connection = storeWatchOf(platform).onFailure.connect((access, failedKey, cause) => {
		// Besides its record, a load may need a trade's journal, a transaction's marker or a crashed server's log.
		const isNeeded =
			access.store === store
				? failedKey === key || failedKey.sub(1, RESERVED_PREFIX.size()) === RESERVED_PREFIX
				: access.store === MARKER_STORE || (access.store === TAILS_NAME && failedKey !== platform.jobId);
		if (isNeeded) last = { at: clock(), cause };
	});
	const isFailing = (): boolean => clock() - last.at <= RECENT_SECONDS;
	platform.task.spawn(() => {
		ended.wait(WAIT_SECONDS.long);
		while (!ended.resolved && !isFailing()) ended.wait(POLL_SECONDS);
		connection.disconnect();
		const seconds = clock() - began;
		if (!isFailing() || (ended.resolved && (seconds < WAIT_SECONDS.givenUp || !isGivenUp()))) return;
		const text =
			`Baton: the load of "${key}" in store "${store}" has not succeeded in ${math.round(seconds)} s, because ` +
			`requests are failing. Unless store_failing names the cure, check Roblox's status and your quotas. Cause: ${last.cause}`;
		logWarning(platform, "load_failed", text, { store, key });
	});
}
