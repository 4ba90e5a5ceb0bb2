import { FunctionRun, isStrict } from "./functionRun";
import { WarningCode } from "./warningCodes";
import { Subject, warnOnce } from "./warnings";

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
	const { code, problem, effect, fix, subject } = mistake;
	const key = subject !== undefined ? ` (key "${subject.key}")` : "";
	if (mayThrow && isStrict(run)) error(`Baton: ${problem}${key}, which strict mode rejects. ${fix} [${code}]`, 0);
	warnOnce(run.platform, code, `Baton: ${problem}${key}. ${effect}. ${fix}`, subject, problem);
}
