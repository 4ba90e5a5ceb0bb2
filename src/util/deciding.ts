import { Platform } from "../platform/platform";
import { findRun, FunctionRun, running, warnOfKeptEdits } from "./functionRun";
import { gameLine } from "./gameLine";
import { isUndoable } from "./noYield";
import { Waiter } from "./waiter";

/**
 * Begins the public call `what`, which writes in its own thread and so would outlast a rollback (rule E25). Throws
 * inside a function that can be rolled back. In a thread or listener that such a function has started, it yields until
 * the function is over, and returns its run. Otherwise it returns false.
 */
export function stayOutside(platform: Platform, what: string, cure = "Call it afterwards"): FunctionRun | false {
	if (isUndoable()) {
		error(
			`Baton: ${what} was called inside the function of a purchase, trade, transaction, ` +
				`escrow, message or edit, at ${gameLine()}. That function must not yield and may ` +
				`be rolled back, so nothing was written. ${cure} instead`,
			0,
		);
	}
	const { run } = running;
	if (run === false) return false;
	const over = new Waiter<true>(platform);
	platform.task.defer(() => over.resolve(true));
	over.wait();
	return run;
}

/**
 * Like {@link stayOutside}, for a call that moves goods. Also throws if the function that spawned the calling thread
 * was rolled back.
 */
export function followOutside(platform: Platform, what: string, cure: string): void {
	const run = stayOutside(platform, what, cure);
	if (findRun(run, ({ failure }) => failure === "undone") !== undefined)
		error(
			`Baton: ${what} at ${gameLine()} did nothing, because the function ` +
				`that spawned it was rolled back. ${cure} instead`,
			0,
		);
	const failed = findRun(run, ({ failure }) => failure === "kept");
	if (failed !== undefined) warnOfKeptEdits(failed);
}

/** As {@link stayOutside}, for `profile.save`. Returns true if it has waited for a function that then failed. */
export function saveOutside(platform: Platform): boolean {
	const run = stayOutside(platform, "profile.save", "Save afterwards");
	return findRun(run, ({ failure }) => failure !== undefined) !== undefined;
}
