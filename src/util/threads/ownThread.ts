import { Platform } from "../../platform/platform";
import { Waiter } from "../waiter";
import { BodyResult, unwrapResult, withCleanup } from "./scriptTimeouts";

/**
 * Runs `body` in a new thread, so that it finishes even if the game cancels the calling thread. Otherwise a lock or
 * reservation could leak. Yields. Rethrows errors from `body`.
 */
export function inOwnThread<R>(platform: Platform, body: () => R): R {
	const ended = new Waiter<BodyResult<R>>(platform);
	platform.task.spawn(() => withCleanup(platform, body, (result) => ended.resolve(result)));
	return unwrapResult(ended.wait()!);
}
