import { WarningCode } from "../util/diagnostics/warningCodes";
import { Subject, warnOnce } from "../util/diagnostics/warnings";
import { findRun, FunctionRun, isAllOrNothing, isStrict } from "./functionRun";

/** A mistake in a function of the game. */
export interface Mistake {
	readonly code: WarningCode;
	/** What the function did, and where. Each problem warns once per server. */
	readonly problem: string;
	/** The mistake's consequence, which the warning states if the call does not throw. */
	readonly effect: string;
	readonly fix: string;
	readonly subject?: Subject;
}

/**
 * The switch behind the driver option `strict`: throws in a strict run, and otherwise warns. Pass false for `mayThrow`
 * if correct code could look the same. Does not yield.
 */
export function reportMistake(run: FunctionRun, mistake: Mistake, mayThrow = true): void {
	// The call fails anyway, and the rejected edit is probably why the function has returned early.
	if (run.rejection !== undefined) return;
	const { code, problem, effect, fix, subject } = mistake;
	const key = subject !== undefined ? ` (key "${subject.key}")` : "";
	if (mayThrow && isStrict(run)) {
		const option = findRun(run, isAllOrNothing) !== undefined ? "allOrNothing" : "strict mode";
		error(`Baton: ${problem}${key}, which ${option} rejects. ${fix} [${code}]`, 0);
	}
	warnOnce(run.platform, code, `Baton: ${problem}${key}. ${effect}. ${fix}`, subject, problem);
}
