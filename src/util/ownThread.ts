import { Platform } from "../platform/platform";
import { Waiter } from "./waiter";

/**
 * Runs `body` in a thread of its own. If the game cancels the thread that called, `body` still comes to its end: a lock
 * or a reservation that it has taken would otherwise stay for good. Yields. Throws what `body` throws.
 */
export function inOwnThread<R>(platform: Pick<Platform, "task">, body: () => R): R {
	const ended = new Waiter<() => R>(platform);
	platform.task.spawn(() => {
		const [isOk, result] = pcall(body);
		ended.resolve(() => (isOk ? result : error(result, 0)));
	});
	return ended.wait()!();
}
