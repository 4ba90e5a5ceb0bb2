import { Platform } from "../platform/platform";
import { gameLine } from "./gameLine";
import { isUndoable, noYield, NotReturned, Returned } from "./noYield";
import { perPlatform } from "./perPlatform";
import { Waiter } from "./waiter";

/** One run of a game's function whose changes may be taken back in the same frame. */
export interface Decision {
	isUndone: boolean;
}

/** The run that is under way on a server. */
export const decidingOf = perPlatform((): { now?: Decision } => ({}));

/** Runs such a function, as `noYield` does. */
export function decide<R>(platform: Platform, decision: Decision, change: () => R): Returned<R> | NotReturned {
	const deciding = decidingOf(platform);
	const outer = deciding.now;
	deciding.now = decision;
	const ran = noYield(change, platform.task.cancel, true);
	deciding.now = outer;
	return ran;
}

/**
 * Begins the public call `what`, which writes in a thread of its own and so would outlast an undo. Throws inside a function
 * that can be undone. In a thread that a deciding function has started, it yields until that is over, and returns its run.
 */
export function stayOutside(platform: Platform, what: string, cure = "Call it afterwards"): Decision | undefined {
	if (isUndoable()) {
		error(
			`Baton: ${what} was called inside the function of a purchase, trade, transaction, escrow, message or edit, at ` +
				`${gameLine()}. That must not yield and may be undone, so nothing was written. ${cure} instead`,
			0,
		);
	}
	const { now } = decidingOf(platform);
	if (now === undefined) return undefined;
	const over = new Waiter<Decision>(platform);
	platform.task.defer(() => over.resolve(now));
	return over.wait();
}

/** As {@link stayOutside}, for a call that moves goods. It also throws if the function that has started its thread is undone. */
export function followOutside(platform: Platform, what: string, cure: string): void {
	if (stayOutside(platform, what, cure)?.isUndone !== true) return;
	error(`Baton: ${what} at ${gameLine()} was not made: the function that spawned it is undone. ${cure} instead`, 0);
}
