import { Platform } from "../platform/platform";
import { Waiter } from "./waiter";

/**
 * Runs `call`, which may not throw, in a thread of its own, and gives its value. Returns undefined if it has not returned
 * after `seconds`, and then the `extra` ones, or if somebody resolves `ended` before. Then it goes on, and what it returns is
 * dropped. Yields.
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

/** The same for a call that may throw. Throws what it throws in time. */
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
