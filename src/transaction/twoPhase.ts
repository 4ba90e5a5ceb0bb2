import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { TxOutcome } from "../record/shape";
import { Result } from "../result";
import { Commit } from "../session/commits/commit";
import { invariant, isBroken, reportBug } from "../util/diagnostics/invariant";
import { runAll } from "../util/threads/parallel";
import { BodyResult, withCleanup } from "../util/threads/scriptTimeouts";

/** The record that decides a two-phase commit: a trade's journal or a transaction's marker. */
export interface DecisionRecord {
	/**
	 * Creates the decision record, before any participant is prepared. Yields. Returns an error if the commit cannot
	 * begin.
	 */
	readonly open: () => BatonError | undefined;
	/**
	 * Tries to commit by compare-and-set, which races with aborts by other servers. Yields. An error means the outcome
	 * is unknown.
	 */
	readonly commit: () => Result<TxOutcome>;
	/** Aborts after a failed prepare. Yields. An error means the abort is not stored yet. */
	readonly abort: () => Result<TxOutcome>;
}

/** One record's steps in a two-phase commit. */
export interface TwoPhaseParticipant {
	/** Phase one: makes the record able to either commit or abort. Yields. Returns an error to abort. */
	readonly prepare: () => BatonError | undefined;
	/** Phase two: applies the decided outcome to the record. Yields. */
	readonly settle: (outcome: TxOutcome) => void;
}

/** The result of {@link runTwoPhase}. */
export type TwoPhaseEnding =
	/** The commit did not begin. */
	| { readonly kind: "refused"; readonly problem: BatonError }
	/** The outcome is decided. `problem` is the error from phase one, if any. */
	| { readonly kind: "decided"; readonly outcome: TxOutcome; readonly problem?: BatonError }
	/** The decision's write failed without a response. The next load of a participant finds out the outcome. */
	| { readonly kind: "unknown"; readonly cause: BatonError };

/**
 * Runs a two-phase commit: prepares all participants in parallel, decides in one record, and settles all in parallel.
 * After a crash at any point, each prepared record points to the decision, which its next reader checks. Yields.
 */
export function runTwoPhase(
	platform: Platform,
	commit: Pick<Commit, "undo">,
	decision: DecisionRecord,
	participants: ReadonlyArray<TwoPhaseParticipant>,
): TwoPhaseEnding {
	const refused = decision.open();
	if (refused !== undefined) {
		commit.undo();
		return { kind: "refused", problem: refused };
	}
	const problem = firstProblem(
		platform,
		commit,
		participants.map((participant) => () => participant.prepare()),
	);
	const decided = problem === undefined ? decision.commit() : decision.abort();
	if (!decided.success) return { kind: "unknown", cause: decided.error };
	const outcome = decided.value;
	invariant(problem === undefined || outcome === "aborted", "a failed prepare aborts its commit");
	if (outcome === "aborted") commit.undo();
	runAll(
		platform,
		participants.map((participant) => () => participant.settle(outcome)),
	);
	return { kind: "decided", outcome, problem };
}

/** Runs all steps in parallel. The first error or exception undoes the commit, and is returned. Yields. */
export function firstProblem(
	platform: Platform,
	commit: Pick<Commit, "undo">,
	steps: ReadonlyArray<() => BatonError | undefined>,
): BatonError | undefined {
	let problem: BatonError | undefined;
	const onEnd = (result: BodyResult<BatonError | undefined>): void => {
		if (!result.ok && isBroken(result.thrown)) reportBug(platform, result.thrown);
		problem ??= result.ok
			? result.value
			: new BatonError("aborted", `Baton: a step of the commit threw: ${result.thrown}`);
		if (problem !== undefined) commit.undo();
	};
	runAll(
		platform,
		steps.map((step) => () => withCleanup(platform, step, onEnd)),
	);
	return problem;
}
