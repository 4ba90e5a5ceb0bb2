import { Platform } from "../../platform/platform";
import { logWarning } from "../diagnostics/warnings";
import { Waiter } from "../waiter";
import { BodyResult, runSteps, withCleanup } from "./scriptTimeouts";

/**
 * Runs every job in a thread of its own, all at once, and yields until the last has ended or `timeoutSeconds` have
 * passed; returns whether all ended. A job that throws is reported as a warning and counts as ended.
 */
export function runAll(platform: Platform, jobs: ReadonlyArray<() => void>, timeoutSeconds?: number): boolean {
	if (jobs.isEmpty()) return true;
	const done = new Waiter<true>(platform);
	let left = jobs.size();
	const onEnd = (result: BodyResult<void>): void => {
		if (!result.ok) logWarning(platform, "background_error", `Baton: ${result.thrown}`);
		left -= 1;
		if (left === 0) done.resolve(true);
	};
	// Start all jobs even after a script timeout in one, or a commit would settle only some of its participants.
	const starts = jobs.map((job) => () => platform.task.spawn(() => withCleanup(platform, job, onEnd)));
	runSteps(platform, starts);
	return done.wait(timeoutSeconds) === true;
}
