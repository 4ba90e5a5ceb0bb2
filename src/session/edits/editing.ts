import { DeepReadonly } from "../../data/deepReadonly";
import { FIRST_INDEX } from "../../data/firstIndex";
import { Draft } from "../../editing/draft";
import { draftAlong, draftOf, fold, Sources, tryFold } from "../../editing/fold";
import { currentRun, FunctionRun, running } from "../../editing/functionRun";
import { resultOf } from "../../editing/promises";
import {
	DraftResult,
	reportEarlyReturn,
	reportIgnoredCancel,
	warnOfEmptyMessage,
	warnOfIgnoredData,
	warnOfMessageHelper,
	warnOfReturnedData,
	warnOfSplitChange,
} from "../../editing/resultChecks";
import { Platform } from "../../platform/platform";
import { checkDot } from "../../util/callStyle";
import { Checkpoint } from "../../util/checkpoint";
import { attributeTo } from "../../util/gameLine";
import { Closable, closeOpenDrafts, openDrafts, Savepoint } from "../../util/noYield";
import { unlistedEditsOf } from "../unlistedEdits";
import { editTimeOf } from "./editTime";
import { reportLostWrites } from "./lostWrites";

export type { Draft };

/**
 * A path of field names and array indexes, from the outside in. An edit with a path copies only the top table and the
 * tables along the path, and writing to any other table throws. Indexes start at 0 in TypeScript and at 1 in Luau.
 */
export type EditPath = ReadonlyArray<string | number>;

/** The game's edit function, and the {@link EditPath} to the part of the data that it changes, as Luau table keys. */
export interface Edit {
	readonly change: (draft: object, second?: unknown) => unknown;
	readonly keys?: ReadonlyArray<defined>;
}

/** Returns what a running transaction has made of a profile's data, or undefined if it has not changed it. */
export type StagedData = () => object | undefined;

/** The members of `OpenDraft` that messages and transactions use. */
export interface JoinedDraft {
	onJoin?: () => void;
	linger(staged: StagedData): void;
}

/** A profile that can redirect its calls to a draft, while a function of the game is changing that draft. */
export interface DraftOwner {
	/**
	 * Redirects those calls to `draft`, a writable copy of `base`, until `closeOpenDrafts` closes it. Does not yield.
	 */
	openDraft(draft: object, base: object, sources: Sources): JoinedDraft;
}

/** Validates the arguments of the public function named `what`. Throws at that function's caller. */
export function readEdit(what: string, change: unknown, path: EditPath | undefined): Edit {
	if (!typeIs(change, "function")) error(`Baton: ${what} needs a function that changes the data it gets`, 3);
	if (path === undefined) return { change };
	const keys = keysOf(path);
	if (keys !== undefined) return { change, keys };
	error(`Baton: the path of ${what} must be a list of field names and of indexes from ${FIRST_INDEX}`, 3);
}

function keysOf(path: unknown): Array<defined> | undefined {
	if (!typeIs(path, "table")) return undefined;
	const keys = new Array<defined>();
	for (const [position, step] of path as Map<unknown, unknown>) {
		if (position !== keys.size() + 1) return undefined;
		if (typeIs(step, "string")) keys.push(step);
		else if (typeIs(step, "number") && step % 1 === 0 && step >= FIRST_INDEX) keys.push(step - FIRST_INDEX + 1);
		else return undefined;
	}
	return keys;
}

function draftFor({ keys }: Edit, data: object, sources: Sources): object {
	return keys === undefined ? draftOf(data, sources) : draftAlong(data, keys, sources);
}

/** The context of an edit. */
export interface EditCall {
	readonly owner?: DraftOwner;
	/** Passed to the edit's function after the draft. */
	readonly second?: unknown;
	/** Checks what the function has returned, unless that is nothing or a number. Does not yield. */
	readonly onResult?: (run: FunctionRun, result: DraftResult) => void;
}

/**
 * Runs an edit on a draft of `data`, and returns the new data. Rethrows the errors of the edit's function, and throws
 * for its mistakes in a strict run. With an `owner`, call this inside `runFunction`.
 */
export function edited<D>(edit: Edit, data: D, call: EditCall): D {
	const before = data as object;
	const by = edit.change;
	const sources: Sources = new Map();
	const draft = draftFor(edit, before, sources);
	const openBefore = openDrafts.size();
	const { run } = running;
	if (call.owner !== undefined) call.owner.openDraft(draft, before, sources);
	else if (run !== false) openDrafts.push(unownedDraft(draft));
	let returned = by(draft, call.second);
	closeOpenDrafts(openBefore);
	const [after] = tryFold(draft, before, sources);
	if (run === false) return after as D;
	if (typeIs(returned, "table")) returned = resultOf(by, returned, after !== before);
	if (run.hasNestedCalls || openBefore > 0) reportLostWrites(run, draft);
	// An arrow function often returns a number, which never means anything.
	if (returned !== undefined && !typeIs(returned, "number")) call.onResult?.(run, { by, returned, before, after });
	return after as D;
}

/** Reports an edit's function that returned new data or tried to cancel, since its return value is ignored. */
export function checkEditResult(run: FunctionRun, result: DraftResult): void {
	warnOfReturnedData(run.platform, result);
	reportIgnoredCancel(run, result);
}

/** A draft that takes no nested calls, such as a lockless profile's. A failed inner edit must still restore it. */
export function unownedDraft(draft: object, onClose?: () => void): Closable {
	return {
		tables: draft,
		takesWrites: true,
		savepoint(): Savepoint {
			const tables = new Checkpoint([draft], true);
			return { tables, restore: () => tables.restore() };
		},
		close(): void {
			onClose?.();
		},
	};
}

/**
 * Runs `call` on writable drafts of several profiles' data, and returns the new data of each. Returns false if `call`
 * returns false. Call this inside `runFunction`.
 *
 * `owners` lists the profiles in the same order. Pass `fewest` to report if `call` returns after changing fewer
 * profiles than that, which suggests a missing `return false`.
 */
export function editedTogether(
	edit: Edit,
	all: ReadonlyArray<object>,
	owners: ReadonlyArray<DraftOwner>,
	call: (drafts: Array<object>) => unknown,
	platform: Platform,
	fewest?: number,
): Array<object> | false {
	const sources: Sources = new Map();
	const drafts = all.map((data) => draftFor(edit, data, sources));
	const openBefore = openDrafts.size();
	owners.forEach((owner, index) => owner.openDraft(drafts[index], all[index], sources));
	const returned = resultOf(edit.change, call(drafts));
	closeOpenDrafts(openBefore);
	if (returned === false) return false;
	const run = currentRun();
	reportLostWrites(run, drafts);
	const changed = all.map((data, index) => fold(drafts[index], data, sources));
	const count = changed.filter((data, index) => data !== all[index]).size();
	if (fewest !== undefined) {
		unlistedEditsOf(platform)?.onReturn((hasChangedOthers) =>
			reportEarlyReturn(run, { returned, before: all, after: changed, hasChangedOthers }, fewest),
		);
	}
	if (!typeIs(returned, "table")) return changed;
	all.forEach((data, index) => {
		// Warn if the function returned new data instead of editing its draft. `own` is what it returned for this
		// profile: an entry of a list for a trade or transaction, or the whole value for `ctx.edit`.
		const own = rawget(returned, index + 1) ?? (count === 0 || all.size() === 1 ? returned : undefined);
		if (count === 0) warnOfIgnoredData(platform, edit.change, own, data);
		else warnOfSplitChange(platform, edit.change, own, drafts[index], data);
	});
	return changed;
}

/**
 * Maps each function that {@link editing} has returned to the edit that it wraps, so that callers know to pass it a
 * draft instead of frozen data.
 */
// The values are weak too: Luau has no ephemerons, and a function may capture its own wrapper.
const wrapped = setmetatable(new Map<Callback, Edit>(), { __mode: "kv" });

/**
 * `Then` for the function of a trade or transaction, and otherwise `Else`. TypeScript infers the return type `R` from
 * the call that receives the function, and only those two calls accept false, which cancels.
 */
type IfTrade<R, Then, Else> = false extends R ? Then : Else;

/**
 * Lets the function of a trade, message, product or `driver.transaction` change its data in place, like `profile.edit`,
 * whose `path` it also takes. Pass the result directly to that call. Does not yield. Throws if an argument is invalid.
 *
 * - A trade's function receives both players' data, and a transaction's an array of all data. `return false` cancels,
 *   but a bare `return` commits.
 * - A product's function receives the data and the receipt. Returning `NotProcessedYet` before any change declines the
 *   purchase, but a bare `return` grants it.
 * - A message's function receives the data and the message. Any return consumes the message.
 *
 * Another value that looks like a cancel, such as `{ success = false }`, causes the warning `cancel_ignored`, and with
 * `strict` it can fail the call.
 */
export function editing<D, M = defined | void, R = D>(
	change: (data: Draft<D>, second: IfTrade<R, NoInfer<Draft<D>>, M>) => unknown,
	path?: EditPath,
): (data: D | NoInfer<DeepReadonly<D>>, second: M | NoInfer<IfTrade<R, DeepReadonly<D>, never>>) => R {
	checkDot(change, "Baton.editing");
	const edit = readEdit("editing", change, path);
	const update = (data: unknown, second: unknown): R =>
		edited(edit, data, { second, onResult: checkEditResult }) as R;
	wrapped.set(update, edit);
	return attributeTo(change, update);
}

/**
 * Runs the function of a message or product, and returns the new data. If {@link editing} created the function, it gets
 * a draft, as in {@link edited}.
 */
export function changedBy(change: (data: never, second: never) => object, data: object, call: EditCall): object {
	const edit = wrapped.get(change);
	return edit !== undefined
		? edited(edit, data, call)
		: resultOf(change, change(data as never, call.second as never));
}

/** Returns true if {@link editing} created `change` without a path, so that it copies all of its argument. */
export function copiesArgument(change: Callback): boolean {
	const edit = wrapped.get(change);
	return edit !== undefined && edit.keys === undefined;
}

/** Wraps `owner` so that `onOpen` receives each draft that it opens. */
export function watchingDrafts(owner: DraftOwner, onOpen: (draft: JoinedDraft) => void): DraftOwner {
	return {
		openDraft(tables: object, base: object, sources: Sources): JoinedDraft {
			const draft = owner.openDraft(tables, base, sources);
			onOpen(draft);
			return draft;
		},
	};
}

/**
 * Adapts the function of a message, adding the recipient's open profile as the argument `owner`. Warns if the function
 * calls methods of that profile, since such calls work only while the recipient is online.
 */
export function forMessage(
	change: (data: never, message: never) => object,
	platform: Platform,
): (data: object, message: unknown, owner?: DraftOwner) => object {
	const warnOfJoin = (draft: JoinedDraft): unknown => (draft.onJoin = () => warnOfMessageHelper(platform, change));
	return attributeTo(change, (data: object, message: unknown, owner?: DraftOwner) =>
		changedBy(change, data, {
			owner: owner && watchingDrafts(owner, warnOfJoin),
			second: message,
			onResult: (run, result) => {
				checkEditResult(run, result);
				if (result.after === data) warnOfEmptyMessage(platform, change, result.returned, message);
			},
		}),
	);
}

/**
 * Adapts the function of a trade. If {@link editing} created it, it gets two drafts. Any other is returned unchanged.
 */
export function forPair<F extends Callback>(change: F, owners: ReadonlyArray<DraftOwner>, platform: Platform): F {
	const edit = wrapped.get(change);
	if (edit === undefined) return change;
	return attributeTo(change, (a: object, b: object) =>
		editedTogether(edit, [a, b], owners, (drafts) => edit.change(drafts[0], drafts[1]), platform, 2),
	) as F;
}

/**
 * Adapts the function of `driver.transaction`. If {@link editing} created it, it gets an array of drafts. Any other is
 * returned unchanged.
 */
export function forList<F extends Callback>(change: F, owners: ReadonlyArray<DraftOwner>, platform: Platform): F {
	const edit = wrapped.get(change);
	if (edit === undefined) return change;
	return ((all: ReadonlyArray<object>) => editedTogether(edit, all, owners, edit.change, platform, 1)) as F;
}

/** Converts an edit to a function from old data to new data, which also measures the edit's CPU time. */
export function updateFor(edit: Edit, call: EditCall & { readonly platform: Platform }): <D>(data: D) => D {
	const { platform } = call;
	const time = editTimeOf(platform);
	if (time.hasWarned) return (data) => edited(edit, data, call);
	return (data) => {
		const began = platform.clock();
		const changed = edited(edit, data, call);
		time.note(edit.change, edit.keys !== undefined, began, platform.clock());
		return changed;
	};
}
