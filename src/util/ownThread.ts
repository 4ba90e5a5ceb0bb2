import { Platform } from "../platform/platform";
import { Waiter } from "./waiter";

/**
 * Runs `body` in a new thread, so that it finishes even if the game cancels the calling thread. Otherwise a lock or
 * reservation could leak. Yields. Rethrows errors from `body`.
 */
export function inOwnThread<R>(platform: Pick<Platform, "task">, body: () => R): R {
	const ended = new Waiter<() => R>(platform);
	platform.task.spawn(() => {
		const [isOk, result] = pcall(body);
		ended.resolve(() => (isOk ? result : error(result, 0)));
	});
	return ended.wait()!();
}
