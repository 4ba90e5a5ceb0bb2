import { TaskLibrary } from "./platform";

/** Waits in a new thread for the function that the thread is to run. */
function parked(): void {
	const [body] = coroutine.yield() as LuaTuple<[() => void]>;
	body();
}

/**
 * A `task` library whose threads belong to the script that calls this function, whoever starts them later.
 *
 * Roblox gives a new thread to the script of the thread that makes it, and never resumes it once that script is destroyed.
 * So one long-lived thread makes them all. It is resumed directly, since an event may be deferred. It runs none of their
 * code, so it is always free for the next one.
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
		delay: (seconds, target, ...args) => owned(() => engine.delay(seconds, target, ...args)),
		wait: engine.wait,
		cancel: engine.cancel,
	};
}
