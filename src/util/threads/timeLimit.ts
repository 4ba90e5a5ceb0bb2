import { Platform } from "../../platform/platform";
import { Waiter } from "../waiter";

/**
 * Runs `call`, which must not throw, in a new thread and yields for its result. Returns undefined after `seconds` plus
 * any `extra` seconds, or if `ended` is resolved that way first. `call` then keeps running, and its result is
 * discarded.
 */
export function answerWithin<T extends defined>(
	platform: Pick<Platform, "task">,
	seconds: number,
	call: () => T,
	ended = new Waiter<T | undefined>(platform),
	extra?: () => number | undefined,
): T | undefined {
	platform.task.spawn(() => ended.resolve(call()));
	let answer = ended.wait(seconds < math.huge ? seconds : undefined);
	const more = ended.resolved ? undefined : extra?.();
	if (more !== undefined) answer = ended.wait(more);
	ended.resolve(undefined);
	return answer;
}

/** Like `answerWithin`, but rethrows an error that `call` throws before the timeout. */
export function withinSeconds<T extends defined>(
	platform: Pick<Platform, "task">,
	seconds: number,
	call: () => T,
): T | undefined {
	const outcome = answerWithin(platform, seconds, () => {
		const [isOk, value] = pcall(call);
		return () => (isOk ? value : error(value, 0));
	});
	return outcome?.();
}
