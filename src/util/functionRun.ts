import { Platform } from "../platform/platform";
import { gameLine } from "./gameLine";
import { Closable, opened, Savepoint } from "./noYield";
import { warnOnce } from "./warnings";

/**
 * What a function of the game runs for:
 *
 * - `edit`: an edit or update, or an escrow's `take` or `decide`.
 * - `commit`: a trade or transaction.
 * - `product`: a purchase.
 * - `lenient`: a message, `fill`, `give`, `refund` or the rerun of a lockless edit. Mistakes only warn there, since a
 *   throw would withhold goods or lock a player out.
 * - `listener`: the `onChanged` listeners of a profile that another function has edited.
 */
export type Role = "edit" | "commit" | "product" | "lenient" | "listener";

/**
 * One call of a game's function that changes data. Runs nest and never yield, so they form a stack.
 *
 * Invariant (rule E26): a rollback reverts all edits since the run began, before any listener hears of it.
 */
export interface FunctionRun {
	readonly platform: Platform;
	readonly role: Role;
	/** The game's function, for messages. */
	readonly by: Callback;
	/** The thread that began the run. */
	readonly caller: thread;
	readonly parent?: FunctionRun;
	/** The length of the undo log when the run began. */
	readonly mark: number;
	hasStrictDriver: boolean;
	/** True if the run's draft has taken a nested call, or if the run is such a call. */
	hasNestedCalls: boolean;
	/** True if a failure also restores the tables of drop-in profiles. */
	coversDropIns?: boolean;
	/** The enclosing functions' drafts, as they were when the run began. */
	savepoints?: Map<Closable, Savepoint>;
	/** For a nested call, the draft that it changes. */
	joined?: Closable;
	/** Set if the function has failed. After `undone`, the sends and commits that it has spawned throw. */
	failure?: "undone" | "kept";
}

/** The innermost run. It is `false` instead of undefined, which would be slow to read. */
export const running: { run: FunctionRun | false } = { run: false };

/** Functions that revert the edits of all current runs, oldest first. */
const undoLog = new Array<() => void>();
/** Set during a rollback, to collect the callbacks of {@link afterRollback}. */
let postponed: Array<() => void> | undefined;

/** Begins a run. Call the game's function through `noYield`, and then {@link endRun} or {@link failRun}. */
export function beginRun(platform: Platform, role: Role, by: Callback, hasStrictDriver = false): FunctionRun {
	const parent = running.run || undefined;
	const run: FunctionRun = {
		platform,
		role,
		by,
		caller: coroutine.running(),
		parent,
		mark: undoLog.size(),
		hasStrictDriver,
		hasNestedCalls: false,
	};
	if (parent !== undefined && role === "edit") {
		// The function can write to the enclosing drafts without calling Baton, so the undo log cannot cover them.
		run.savepoints = new Map();
		for (const draft of opened) {
			const savepoint = draft.savepoint();
			if (savepoint !== undefined) run.savepoints.set(draft, savepoint);
		}
	}
	running.run = run;
	return run;
}

/** Ends a run and keeps its edits. An enclosing run can still roll them back. */
export function endRun({ parent }: FunctionRun): void {
	running.run = parent ?? false;
	if (parent === undefined && !undoLog.isEmpty()) undoLog.clear();
}

/**
 * Ends a run whose own changes are discarded, and rolls back its edits of other profiles. Without `strict` or nested
 * calls it keeps them and warns, since released games may rely on that. `schedule` can delay the listeners.
 */
export function failRun(run: FunctionRun, schedule = (announce: () => void): unknown => announce()): void {
	if (!run.hasNestedCalls && !isStrict(run)) {
		run.failure = "kept";
		const hasEdits = hasEditedOthers(run);
		endRun(run);
		if (hasEdits) warnOfKeptEdits(run);
		return;
	}
	run.failure = "undone";
	const undos = new Array<() => void>();
	while (undoLog.size() > run.mark) undos.push(undoLog.pop()!);
	endRun(run);
	run.savepoints?.forEach(({ restore }) => restore());
	const [outer, announcements] = [postponed, new Array<() => void>()];
	postponed = announcements;
	for (const undo of undos) undo();
	postponed = outer;
	for (const announce of announcements) schedule(announce);
}

/** Warns that a failed run has edited other profiles or started a call, and that this stays in effect. */
export function warnOfKeptEdits({ platform, by }: FunctionRun): void {
	const text =
		`Baton: the function at ${gameLine(by)} failed, but its changes to other profiles were kept, ` +
		"which can duplicate or destroy items. Change them after it has succeeded, or use a " +
		"transaction. With the driver option strict, a failed edit undoes such changes";
	warnOnce(platform, "partial_edit", text);
}

/** Returns true if the current run has changed another profile, or the draft of another profile. */
export function hasEditedOthers({ mark, savepoints, joined }: FunctionRun): boolean {
	if (undoLog.size() > mark) return true;
	return (
		savepoints !== undefined &&
		[...savepoints].some(([draft, { tables }]) => draft !== joined && !tables.isUnchanged())
	);
}

/** Registers `undo`, which reverts an edit if a current run is rolled back. It must not fire listeners directly. */
export function onRollback(undo: () => void): void {
	if (running.run !== false) undoLog.push(undo);
}

/** Calls `announce` once the current rollback has restored all profiles, or at once if there is none. */
export function afterRollback(announce: () => void): void {
	if (postponed === undefined) announce();
	else postponed.push(announce);
}

/** Calls `fire`, which runs listeners, so that their reads are not mistaken for those of the running function. */
export function asListeners(fire: () => void): void {
	if (running.run === false) return fire();
	const run = beginRun(running.run.platform, "listener", fire);
	fire();
	endRun(run);
}

/** Returns the innermost run that `matches`, among `from` and the runs around it. */
export function findRun(from: FunctionRun | false, matches: (run: FunctionRun) => boolean): FunctionRun | undefined {
	let run = from || undefined;
	while (run !== undefined && !matches(run)) run = run.parent;
	return run;
}

/** Returns true if mistakes in `run` throw: its driver or its commit is strict, and it is inside no lenient run. */
export function isStrict(run: FunctionRun): boolean {
	if (findRun(run, ({ role }) => role === "lenient") !== undefined) return false;
	return findRun(run, (each) => each.hasStrictDriver && (each === run || each.role !== "edit")) !== undefined;
}
