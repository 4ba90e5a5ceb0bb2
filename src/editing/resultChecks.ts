import { MAX_DEPTH } from "../data/check/sizeInfo";
import { pathSegment } from "../data/check/unstorable";
import { Platform } from "../platform/platform";
import { warnOnce } from "../util/diagnostics/warnings";
import { gameLine } from "../util/gameLine";
import { sameData } from "../util/sameData";
import { FunctionRun, hasEditedOthers } from "./functionRun";
import { Mistake, reportMistake } from "./mistakes";

// Warnings for a game's function whose return value does not have the intended effect. They are deduplicated by source
// line, since games often create a new closure for each call. Nothing here yields.

type Table = ReadonlyMap<defined, unknown>;

/** Warns and returns true if `change` returned new data, as for `update`. Call it if the draft is unchanged. */
export function warnOfIgnoredData(platform: Platform, change: Callback, returned: unknown, data: object): boolean {
	if (!looksLikeNewData(returned, data)) return false;
	warnOnce(
		platform,
		"return_ignored",
		`Baton: the function at ${gameLine(change)} returned new data and did not ` +
			"write to its draft, so nothing changed. Write to the draft. To return data " +
			"instead, use update or ctx.set, or leave out editing()",
		{},
		`ignored ${gameLine(change)}`,
	);
	return true;
}

/** Warns if `change` both edited its draft and returned different data, which is ignored. */
export function warnOfSplitChange(
	platform: Platform,
	change: Callback,
	returned: unknown,
	draft: object,
	data: object,
): void {
	// Also check the fields of `data`, since any table has all the fields of an emptied draft.
	if (!looksLikeNewData(returned, draft) || !hasFieldsOf(returned as object, data)) return;
	const place = gameLine(change);
	warnOnce(
		platform,
		"return_ignored",
		`Baton: the function at ${place} changed its draft and returned other data. ` +
			"The return value is ignored, so its " +
			`data${tostring(changedPath(returned, draft) ?? "")} is lost. Write all ` +
			"changes to the draft",
		{},
		`split ${place}`,
	);
}

/** Returns true if `returned` looks like a changed copy of `data`. */
export function looksLikeNewData(returned: unknown, data: object): boolean {
	if (!typeIs(returned, "table") || getmetatable(returned) !== undefined) return false;
	return hasFieldsOf(returned, data) && !sameData(returned, data);
}

/** Distinguishes new data from a table that an arrow function returns by accident, as in `data.tags.add(tag)`. */
function hasFieldsOf(value: object, data: object): boolean {
	for (const [field] of data as Table) if (rawget(value, field) === undefined) return false;
	return true;
}

/** The path to a value of `after` that differs from that of `before`, and is not `except`. Undefined if there is none. */
export function changedPath(after: unknown, before: unknown, except?: false, depth = 0): string | undefined {
	if (after === before || (except !== undefined && after === except)) return undefined;
	// A new table that contains only `except` does not count as a change.
	if (except !== undefined && typeIs(after, "table") && next(after)[0] !== undefined) before ??= {};
	if (!typeIs(after, "table") || !typeIs(before, "table")) return sameData(after, before) ? undefined : "";
	// Stop at a cycle, which validation rejects later.
	if (depth > MAX_DEPTH) return "";
	for (const [key, child] of after as Table) {
		const rest = changedPath(child, (before as Table).get(key), except, depth + 1);
		if (rest !== undefined) return pathSegment(key) + rest;
	}
	for (const [key] of before as Table) if (!(after as Table).has(key)) return pathSegment(key);
	return undefined;
}

/** Returns true for `NotProcessedYet` of `ProductPurchaseDecision` or `ReceiptDecision`. */
export function isNotProcessedYet(returned: unknown): boolean {
	return typeIs(returned, "EnumItem") && returned.Name === "NotProcessedYet";
}

/** Returns true for the values that cancel a trade or decline a receipt. */
export function isRefusal(returned: unknown): boolean {
	return returned === false || isNotProcessedYet(returned);
}

/** Returns true for a table such as `{ success = false }`, by which many games report a failure. */
export function isFailure(returned: unknown): boolean {
	return typeIs(returned, "table") && rawget(returned, "success") === false;
}

/** Names a return value in a warning. */
function describeReturn(returned: unknown): string {
	if (returned === undefined) return "nothing";
	return typeIs(returned, "string") ? "a string" : isFailure(returned) ? "{ success = false }" : tostring(returned);
}

function contains(data: unknown, value: unknown, seen = new Set<object>()): boolean {
	if (sameData(data, value)) return true;
	if (!typeIs(data, "table") || seen.has(data)) return false;
	seen.add(data);
	for (const [key, child] of pairs(data)) if (key === value || contains(child, value, seen)) return true;
	return false;
}

/**
 * Returns true for a string or a failure table that is not in `data`. An arrow function returns one that is in the data
 * by accident, as in `(data) => (data.title = "King")`.
 */
export function isLikelyCancel(returned: unknown, data: object): boolean {
	return (typeIs(returned, "string") || isFailure(returned)) && !contains(data, returned);
}

/** What the game's function `by` has done with a draft of `before`. */
export interface DraftResult {
	readonly by: Callback;
	readonly returned: unknown;
	readonly before: object;
	readonly after: object;
}

/**
 * Reports a function that tried to cancel after a change, although its return value is ignored. Throws if strict,
 * except for a failure table: a failed upgrade may rightly cost its price.
 */
export function reportIgnoredCancel(
	run: FunctionRun,
	{ by, returned, before, after }: DraftResult,
	hasChangedOthers?: boolean,
): void {
	if (!isRefusal(returned) && !(isFailure(returned) && isLikelyCancel(returned, [before, after]))) return;
	// `(data) => (data.music = false)` returns false by accident.
	const path = changedPath(after, before, returned === false ? false : undefined);
	if (path === undefined && !(hasChangedOthers ?? hasEditedOthers(run))) return;
	reportMistake(
		run,
		{
			code: "cancel_ignored",
			problem: `the function at ${gameLine(by)} returned ${describeReturn(returned)} after a change`,
			effect:
				"That does not cancel the call, so its change of " +
				`${path !== undefined ? `data${path}` : "another profile"} is kept`,
			fix: "Check before you write, or throw. If the change is intended, return nothing",
		},
		isRefusal(returned) && (run.role !== "product" || returned !== false),
	);
}

/** Warns if a function returned new data instead of writing all of its changes to its draft. */
export function warnOfReturnedData(platform: Platform, { by, returned, before, after }: DraftResult): void {
	if (after === before) warnOfIgnoredData(platform, by, returned, before);
	else warnOfSplitChange(platform, by, returned, after, before);
}

/** Guesses whether a function that changed nothing meant to decline. One without parameters is a deliberate no-op. */
export function seemsToRefuse(change: Callback, returned: unknown): boolean {
	return (
		isRefusal(returned) ||
		isFailure(returned) ||
		typeIs(returned, "string") ||
		(returned === undefined && debug.info(change, "a")[0] > 0)
	);
}

/** Warns if a message's handler changed nothing and reported a failure, which still consumes the message. */
export function warnOfEmptyMessage(platform: Platform, change: Callback, returned: unknown, value: unknown): void {
	// A message without a value has nothing to lose, and its handler often just assigns false to a flag.
	if ((returned !== false && !isFailure(returned)) || value === undefined || value === false) return;
	warnOnce(
		platform,
		"cancel_ignored",
		`Baton: the message's function at ${gameLine(change)} returned ${describeReturn(returned)} and changed ` +
			"nothing, but the message is used up. To keep it for the next load, throw. " +
			"If this is intended, return nothing",
		{},
		`used up ${gameLine(change)}`,
	);
}

/** Warns that a message's handler changed the recipient's profile through a nested call. */
export function warnOfMessageHelper(platform: Platform, change: Callback): void {
	const text =
		`Baton: the message's function at ${gameLine(change)} calls edit, update, increment or set on ` +
		"the recipient's profile. A player who was offline gets the message during the load, has no " +
		"profile yet, and would miss that change. Write to the draft instead";
	warnOnce(platform, "helper_in_message", text);
}

/** What the function of a trade or transaction has done. */
export interface CommitEffect {
	readonly returned: unknown;
	/** The data of the profiles that its call lists. An unchanged profile has the same table in both. */
	readonly before: ReadonlyArray<object>;
	readonly after: ReadonlyArray<object>;
	readonly hasChangedOthers: boolean;
	readonly hasSent?: boolean;
}

/**
 * Reports a trade's or transaction's function that probably meant to cancel, but did not return false. That is assumed
 * for {@link isLikelyCancel}, and if it has stopped short: it sent no message, changed fewer profiles than its call
 * lists, and returned nothing after fewer than `fewest` or a string after at most one. Returns true if it reported.
 */
export function reportEarlyReturn(run: FunctionRun, commitEffect: CommitEffect, fewest: number): boolean {
	const { returned, before, after, hasChangedOthers, hasSent } = commitEffect;
	const changed = after.filter((data, index) => data !== before[index]).size();
	const enough = returned === undefined ? fewest : typeIs(returned, "string") ? 2 : 0;
	const isShort = hasSent !== true && changed + (hasChangedOthers ? 1 : 0) < math.min(enough, before.size());
	const isCancel = isLikelyCancel(returned, [before, after]);
	if (!isShort && !isCancel) return false;
	const mistake = committedCancel(run.by, returned);
	const effect = `${mistake.effect}, after changing ${changed} of ${before.size()} profiles`;
	// Strict mode needs both signs to throw, since a correct trade may return "Sent.".
	reportMistake(run, { ...mistake, effect }, isShort && isCancel);
	return true;
}

/** Describes a function of a commit whose return value looks like a cancel. */
export function committedCancel(by: Callback, returned: unknown): Mistake {
	return {
		code: "cancel_ignored",
		problem: `the function at ${gameLine(by)} returned ${describeReturn(returned)}`,
		effect: "That commits its trade or transaction",
		fix: "Return false to cancel, or true if this is intended",
	};
}
