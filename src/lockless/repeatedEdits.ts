import { FunctionRun, hasEditedOthers, isAllOrNothing } from "../editing/functionRun";
import { reportMistake } from "../editing/mistakes";
import { Subject } from "../util/diagnostics/warnings";
import { gameLine } from "../util/gameLine";

/** The updates that have changed another profile. Each call of `edit` or `update` queues a function of its own. */
const withEffects = new WeakSet<Callback>();

/**
 * Checks a finished run of a lockless update. Warns if a rerun has changed another profile for the second time. With
 * `allOrNothing`, the first run throws instead. Does not yield.
 */
export function checkRepeatable(run: FunctionRun, subject: Subject): void {
	const isRerun = run.role === "lenient";
	// The first run may have changed a draft around it instead, which the reruns will not find open.
	if (!run.hasEffect && (isRerun || !hasEditedOthers(run))) return;
	const isMistake = isRerun ? withEffects.has(run.by) : isAllOrNothing(run);
	withEffects.add(run.by);
	if (!isMistake) return;
	reportMistake(run, {
		code: "edit_repeated",
		problem: `the lockless edit at ${gameLine(run.by)} changes another profile each time it runs`,
		effect: "It runs again at each fetch and flush, which can duplicate or destroy items",
		fix: "List both profiles in a transaction",
		subject,
	});
}
