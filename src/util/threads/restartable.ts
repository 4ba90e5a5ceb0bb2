import { TaskLibrary } from "../../platform/platform";

/** A script timeout takes seconds, so the check is due in the next frame. A deferred thread would time out too. */
export const TIMEOUT_CHECK_SECONDS = 1;

/**
 * Runs `body` in this thread, and again in a new one if a script timeout ends this thread first (rule E29). It is for
 * work that several players depend on. `body` must skip the step that has timed out, or it would freeze the server
 * again and again. Yields if `body` does. Rethrows its errors.
 */
export function runRestartable(taskLibrary: TaskLibrary, body: () => void): void {
	watch(taskLibrary, coroutine.running(), body)();
}

/**
 * Like {@link runRestartable}, but in a deferred thread. A timeout in an earlier thread can end that one before it has
 * started. Does not yield.
 */
export function deferRestartable(taskLibrary: TaskLibrary, body: () => void): void {
	const thread = taskLibrary.defer(() => run());
	const run = watch(taskLibrary, thread, body);
}

/** Restarts `body` once `thread` is dead. Returns the function with which that thread must run `body`. */
function watch(taskLibrary: TaskLibrary, thread: thread, body: () => void): () => void {
	const check = (): void => {
		if (coroutine.status(thread) === "dead") runRestartable(taskLibrary, body);
		else timer = taskLibrary.delay(TIMEOUT_CHECK_SECONDS, check);
	};
	let timer = taskLibrary.delay(TIMEOUT_CHECK_SECONDS, check);
	return () => {
		const [isOk, thrown] = pcall(body);
		// After a timeout, this call throws and so leaves the timer running.
		taskLibrary.cancel(timer);
		if (!isOk) error(thrown, 0);
	};
}
