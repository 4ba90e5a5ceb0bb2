import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { warnOnce } from "../util/diagnostics/warnings";
import { gameCallsOf, SHUTDOWN_CURE } from "../util/threads/gameCalls";

/**
 * Returns the error for a message that is sent after its store has begun to close. It also warns, once for each key,
 * since the game may have paid for the message and few check the result. Does not yield.
 */
export function refuseLateSend(platform: Platform, store: string, key: string): BatonError {
	const cure = gameCallsOf(platform).isTooLate ? SHUTDOWN_CURE : "Send before driver.close()";
	const message = `Baton: a message to "${key}" was not sent: store "${store}" is closing. ${cure}`;
	warnOnce(platform, "send_after_close", message, { store, key });
	return new BatonError("profile_closed", message, { store, key });
}
