import { TaskLibrary } from "../../platform/platform";

/**
 * Runs `body` once: in a deferred thread, or in the next frame if Roblox loses that thread (rule E30). It loses those
 * that follow a script timeout in any script's deferred thread, and those nested over 80 deep. Does not yield.
 */
export function deferWithFallback(taskLibrary: TaskLibrary, body: () => void): void {
	let hasFallenBack = false;
	// Each timer has its own time limit, so another thread's timeout cannot end this one.
	const timer = taskLibrary.delay(0, () => {
		hasFallenBack = true;
		body();
	});
	taskLibrary.defer(() => {
		if (hasFallenBack) return;
		taskLibrary.cancel(timer);
		body();
	});
}
