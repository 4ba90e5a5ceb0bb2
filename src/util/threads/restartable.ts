import { TaskLibrary } from "../../platform/platform";
import { deferWithFallback } from "./defer";

/** A script timeout takes seconds, so the check is due in the next frame. A deferred thread would time out too. */
export const TIMEOUT_CHECK_SECONDS = 1;

/**
 * Runs `body` in this thread, and again in a new one if a script timeout ends this thread first (rule E29). It is for
 * work that several players depend on. `body` must skip the step that has timed out, or it would freeze the server
 * again and again. Yields if `body` does. Rethrows its errors.
 */
export function runRestartable(taskLibrary: TaskLibrary, body: () => void): void {
	const thread = coroutine.running();
	const check = (): void => {
		if (coroutine.status(thread) === "dead") runRestartable(taskLibrary, body);
		else timer = taskLibrary.delay(TIMEOUT_CHECK_SECONDS, check);
	};
	let timer = taskLibrary.delay(TIMEOUT_CHECK_SECONDS, check);
	const [isOk, thrown] = pcall(body);
	// After a timeout, this call throws and so leaves the timer running.
	taskLibrary.cancel(timer);
	if (!isOk) error(thrown, 0);
}

/** Like {@link runRestartable}, but in a deferred thread. Does not yield. */
export function deferRestartable(taskLibrary: TaskLibrary, body: () => void): void {
	deferWithFallback(taskLibrary, () => runRestartable(taskLibrary, body));
}
