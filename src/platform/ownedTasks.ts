import { TaskLibrary } from "./platform";

/** Roblox fires an infinite timer in the next frame, so no timer is set for longer than this: over 30 years. */
const MAX_SECONDS = 1e9;

const capped = (seconds = 0): number => math.min(seconds, MAX_SECONDS);

/** Waits in a new thread for the function that the thread is to run. */
function parked(): void {
	const [body] = coroutine.yield() as LuaTuple<[() => void]>;
	body();
}

/**
 * Returns a `task` library whose threads belong to the calling script, regardless of who starts them later.
 *
 * Roblox assigns a new thread to its creator's script, and never resumes it once that script is destroyed. So one
 * long-lived owner thread creates them all. The owner is resumed directly, since events may be deferred, and never runs
 * the threads' code, so it is always available.
 */
export function ownedTasks(engine: TaskLibrary): TaskLibrary {
	const owner = engine.spawn(() => {
		let made: thread | undefined;
		for (;;) {
			const [make] = coroutine.yield(made) as LuaTuple<[() => thread]>;
			const [isOk, thread] = pcall(make);
			made = isOk ? thread : undefined;
		}
	});
	const park = (): thread => engine.spawn(parked);
	function owned(make: () => thread): thread {
		const [isOk, made] = coroutine.resume(owner, make);
		// A call that the engine refuses is repeated here, so that the caller gets the error.
		return isOk && made !== undefined ? (made as thread) : make();
	}
	return {
		spawn: (target, ...args) =>
			typeIs(target, "thread") ? engine.spawn(target, ...args) : engine.spawn(owned(park), () => target(...args)),
		defer: (target, ...args) => owned(() => engine.defer(target, ...args)),
		delay: (seconds, target, ...args) => owned(() => engine.delay(capped(seconds), target, ...args)),
		wait: (seconds) => engine.wait(capped(seconds)),
		cancel: engine.cancel,
	};
}
