import { FIRST_INDEX } from "../data/firstIndex";
import { draftAlong, draftOf, fold, Sources, tryFold } from "../data/fold";
import { DeepReadonly } from "../data/deepReadonly";
import {
	isRefusal,
	warnOfEarlyReturn,
	warnOfEmptyMessage,
	warnOfIgnoredData,
	warnOfKeptChange,
	warnOfMessageHelper,
	warnOfSplitChange,
} from "../data/slips";
import { Platform } from "../platform/platform";
import { standingFor } from "../util/gameLine";
import { closeOpened, opened } from "../util/noYield";
import { editTimeOf } from "./editTime";
import { extrasOf } from "./extras";

/** A deeply writable version of `T`. The function of `edit` receives the data with this type. */
export type Draft<T> = T extends string | number | boolean | undefined | buffer
	? T
	: T extends ReadonlyMap<infer K, infer V>
		? Map<K, Draft<V>>
		: T extends ReadonlySet<infer V>
			? Set<V>
			: T extends object
				? { -readonly [K in keyof T]: Draft<T[K]> }
				: T;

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

/** The members of `OpenDraft` that messages and transactions use. */
export interface JoinedDraft {
	onJoin?: () => void;
	linger(): void;
}

/**
 * A profile that can redirect its `edit`, `increment` and `set` calls to a draft, while a function of the game is
 * changing that draft.
 */
export interface DraftOwner {
	/** Redirects those calls to `draft`, a writable copy of `base`, until `closeOpened` closes it. Does not yield. */
	openDraft(draft: object, base: object, sources: Sources): JoinedDraft;
}

/** Called if the edit function `change` left its draft unchanged. `second` was its argument after the draft. */
type OnIdle = (platform: Platform, change: Callback, returned: unknown, second: unknown) => void;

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

/** The context of an edit. Warnings go to `platform`, and `second` is passed to the edit's function after the draft. */
interface EditCall {
	readonly platform?: Platform;
	readonly owner?: DraftOwner;
	readonly second?: unknown;
	readonly onIdle?: OnIdle;
}

/**
 * Runs an edit on a draft of `data`, and returns the new data. Rethrows the errors of the edit's function. If nested
 * profile calls may join the draft, call this inside `noYield`.
 */
export function edited<D>(edit: Edit, data: D, { platform, owner, second, onIdle }: EditCall): D {
	const sources: Sources = new Map();
	const draft = draftFor(edit, data as object, sources);
	const openBefore = opened.size();
	owner?.openDraft(draft, data as object, sources);
	const returned = edit.change(draft, second);
	closeOpened(openBefore);
	const [changed] = tryFold(draft, data as object, sources);
	if (platform === undefined || (returned === undefined && changed !== data)) return changed as D;
	if (warnOfResult(platform, edit.change, returned, draft, data as object, changed))
		onIdle?.(platform, edit.change, returned, second);
	return changed as D;
}

/**
 * Warns if the edit function `change` returned new data or tried to cancel, since its return value is ignored. Returns
 * true if it changed nothing and got no warning.
 */
export function warnOfResult(
	platform: Platform,
	change: Callback,
	returned: unknown,
	draft: object,
	before: object,
	after: object,
): boolean {
	if (after === before) return !warnOfIgnoredData(platform, change, returned, before);
	if (isRefusal(returned)) warnOfKeptChange(platform, change, returned, after, before);
	else if (typeIs(returned, "table")) warnOfSplitChange(platform, change, returned, draft, before);
	return false;
}

/**
 * Runs `call` on writable drafts of several profiles' data, and returns the new data of each. Returns false if `call`
 * returns false. Call this inside `noYield`.
 *
 * `owners` lists the open profiles in the same order, with false for each lockless one. Pass `fewest` to warn if `call`
 * returns after changing fewer profiles than that, which suggests a missing `return false`.
 */
export function editedTogether(
	edit: Edit,
	all: ReadonlyArray<object>,
	owners: ReadonlyArray<DraftOwner | false>,
	call: (drafts: Array<object>) => unknown,
	platform: Platform,
	fewest?: number,
): Array<object> | false {
	const sources: Sources = new Map();
	const drafts = all.map((data) => draftFor(edit, data, sources));
	const openBefore = opened.size();
	owners.forEach((owner, index) => owner && owner.openDraft(drafts[index], all[index], sources));
	const returned = call(drafts);
	closeOpened(openBefore);
	if (returned === false) return false;
	const changed = all.map((data, index) => fold(drafts[index], data, sources));
	const count = changed.filter((data, index) => data !== all[index]).size();
	if (fewest !== undefined) {
		const deed = { returned, listed: all.size(), changed: count };
		extrasOf(platform)?.onReturn((hasChangedOthers) =>
			warnOfEarlyReturn(platform, edit.change, { ...deed, hasChangedOthers }, fewest),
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
 * Lets the function of a trade, message, receipt or `driver.transaction` change its data in place, like `profile.edit`.
 * Pass the result directly to that call. Returning false cancels a trade or transaction, and any other return value is
 * ignored. Does not yield. Throws if an argument is invalid.
 */
export function editing<D, M = defined | void, R = D>(
	change: (data: Draft<D>, second: false extends R ? NoInfer<Draft<D>> : M) => unknown,
	path?: EditPath,
): (data: D | NoInfer<DeepReadonly<D>>, second: M | NoInfer<false extends R ? DeepReadonly<D> : never>) => R {
	// TypeScript infers the return type `R` from the call that receives this function. `R` includes false, which
	// cancels, only for a trade or transaction.
	const edit = readEdit("editing", change, path);
	const update = (data: unknown, second: unknown): R => edited(edit, data, { second }) as R;
	wrapped.set(update, edit);
	return standingFor(change, update);
}

/**
 * Wraps the function of a message or receipt, adding the recipient's open profile as the argument `owner`. If
 * {@link editing} created the function, it gets a draft, which the profile's own edit methods also change, and mistakes
 * such as returning new data cause a warning.
 */
export function forOne<D, M>(
	change: (data: D, second: M) => object,
	platform: Platform,
	onIdle: OnIdle,
): (data: D, second: M, owner?: DraftOwner) => object {
	const edit = wrapped.get(change);
	return standingFor(change, (data: D, second: M, owner?: DraftOwner) =>
		edit === undefined ? change(data, second) : (edited(edit, data, { platform, owner, second, onIdle }) as object),
	);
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
 * Adapts the function of a message like {@link forOne}, and warns if it calls methods of the profile. Such calls work
 * only while the recipient is online.
 */
export function forMessage<D, M>(
	change: (data: D, message: M) => object,
	platform: Platform,
): ReturnType<typeof forOne<D, M>> {
	const run = forOne(change, platform, warnOfEmptyMessage);
	const warnOfJoin = (draft: JoinedDraft): unknown => (draft.onJoin = () => warnOfMessageHelper(platform, change));
	return standingFor(change, (data: D, message: M, owner?: DraftOwner) =>
		run(data, message, owner && watchingDrafts(owner, warnOfJoin)),
	);
}

/** Returns true if {@link editing} created this function. */
export function isEditing(change: Callback): boolean {
	return wrapped.has(change);
}

/**
 * Adapts the function of a trade. If {@link editing} created it, it gets two drafts. Any other is returned unchanged.
 */
export function forPair<F extends Callback>(
	change: F,
	owners: ReadonlyArray<DraftOwner | false>,
	platform: Platform,
): F {
	const edit = wrapped.get(change);
	if (edit === undefined) return change;
	return standingFor(change, (a: object, b: object) =>
		editedTogether(edit, [a, b], owners, (drafts) => edit.change(drafts[0], drafts[1]), platform, 2),
	) as F;
}

/**
 * Adapts the function of `driver.transaction`. If {@link editing} created it, it gets an array of drafts. Any other is
 * returned unchanged.
 */
export function forList<F extends Callback>(
	change: F,
	owners: ReadonlyArray<DraftOwner | false>,
	platform: Platform,
): F {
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
