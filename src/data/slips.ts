import { Platform } from "../platform/platform";
import { FunctionRun, hasEditedOthers } from "../util/functionRun";
import { gameLine } from "../util/gameLine";
import { reportMistake } from "../util/mistakes";
import { sameData } from "../util/sameData";
import { warnOnce } from "../util/warnings";
import { stepTo } from "./check/unstorable";
import { MAX_DEPTH } from "./check/sizeInfo";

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
		if (rest !== undefined) return stepTo(key) + rest;
	}
	for (const [key] of before as Table) if (!(after as Table).has(key)) return stepTo(key);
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

/** What the game's function `by` has done with a draft of `before`. */
export interface DraftResult {
	readonly by: Callback;
	readonly returned: unknown;
	readonly before: object;
	readonly after: object;
}

/** Reports a function that tried to cancel after a change, although its return value is ignored. Throws if strict. */
export function reportIgnoredCancel(
	run: FunctionRun,
	{ by, returned, before, after }: DraftResult,
	hasChangedOthers?: boolean,
): void {
	if (!isRefusal(returned)) return;
	// `(data) => (data.music = false)` returns false by accident.
	const path = changedPath(after, before, returned === false ? false : undefined);
	if (path === undefined && !(hasChangedOthers ?? hasEditedOthers(run))) return;
	reportMistake(
		run,
		{
			code: "cancel_ignored",
			problem: `the function at ${gameLine(by)} returned ${returned} after a change`,
			effect:
				"That does not cancel the call, so its change of " +
				`${path !== undefined ? `data${path}` : "another profile"} is kept`,
			fix: "Check before you write, or throw. If the change is intended, return nothing",
		},
		run.role !== "product" || returned !== false,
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
		isRefusal(returned) || typeIs(returned, "string") || (returned === undefined && debug.info(change, "a")[0] > 0)
	);
}

/** Warns if a message's handler changed nothing and returned false, which still consumes the message. */
export function warnOfEmptyMessage(platform: Platform, change: Callback, returned: unknown, value: unknown): void {
	// A message without a value has nothing to lose, and its handler often just assigns false to a flag.
	if (returned !== false || value === undefined || value === false) return;
	warnOnce(
		platform,
		"cancel_ignored",
		`Baton: the message's function at ${gameLine(change)} returned false and changed nothing, but the ` +
			"message is used up. To keep it for the next load, throw. If this is intended, return nothing",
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
export interface Deed {
	readonly returned: unknown;
	/** The data of the profiles that its call lists. An unchanged profile has the same table in both. */
	readonly before: ReadonlyArray<object>;
	readonly after: ReadonlyArray<object>;
	readonly hasChangedOthers: boolean;
}

function contains(data: unknown, text: string, seen = new Set<object>()): boolean {
	if (!typeIs(data, "table") || seen.has(data)) return data === text;
	seen.add(data);
	for (const [key, child] of pairs(data)) if (key === text || contains(child, text, seen)) return true;
	return false;
}

/**
 * Reports a trade's or transaction's function that probably meant to cancel, but did not return false. That is assumed
 * if it returned nothing after changing fewer than `fewest` profiles, or a string after changing at most one, unless it
 * changed as many as its call lists. Strict mode throws only for a string that is not in the data.
 */
export function reportEarlyReturn(run: FunctionRun, deed: Deed, fewest: number): void {
	const { returned, before, after, hasChangedOthers } = deed;
	const changed = after.filter((data, index) => data !== before[index]).size();
	const enough = returned === undefined ? fewest : typeIs(returned, "string") ? 2 : 0;
	if (changed + (hasChangedOthers ? 1 : 0) >= math.min(enough, before.size())) return;
	reportMistake(
		run,
		{
			code: "cancel_ignored",
			problem: `the function at ${gameLine(run.by)} returned ${returned === undefined ? "nothing" : "a string"}`,
			effect: `That commits its trade or transaction, after changing ${changed} of ${before.size()} profiles`,
			fix: "Return false to cancel, or true if this is intended",
		},
		// Do not throw for a string in the data: `(data) => (data.title = "King")` returns one by accident.
		typeIs(returned, "string") && !contains([before, after], returned),
	);
}
