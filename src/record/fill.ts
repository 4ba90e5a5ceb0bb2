import { draftOf, fold, Sources } from "../editing/fold";
import { runFunction } from "../editing/functionRun";
import { resultOf } from "../editing/promises";
import { changedPath, warnOfReturnedData } from "../editing/resultChecks";
import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { err, ok, Result } from "../result";
import { warnOnce } from "../util/diagnostics/warnings";
import { gameLine } from "../util/gameLine";
import { CallResult } from "../util/noYield";

/** The option `fill`. */
export type Fill = (draft: never) => unknown;

function edited(fill: Fill, data: object, platform: Platform): object {
	const sources: Sources = new Map();
	const draft = draftOf(data, sources);
	const returned = resultOf(fill, fill(draft as never), true);
	const after = fold(draft, data, sources);
	warnOfReturnedData(platform, { by: fill, returned, before: data, after });
	return after;
}

function runFill(fill: Fill, data: object, platform: Platform): CallResult<object> {
	return runFunction(platform, { role: "lenient", by: fill, keeps: (result) => result.ok, mayWrite: true }, () =>
		edited(fill, data, platform),
	);
}

/** Warns if `fill` is not idempotent. Called only in Studio. */
function warnIfRestless(fill: Fill, once: object, platform: Platform): void {
	const again = runFill(fill, once, platform);
	const path = again.ok ? changedPath(again.value, once) : undefined;
	if (path === undefined) return;
	const place = gameLine(fill);
	warnOnce(
		platform,
		"fill_not_idempotent",
		`Baton: "fill" at ${place} changes data${path} each time it runs, so every load changes ` +
			"the data again. Make it write only values that are missing or wrong",
		{},
		`restless ${place}`,
	);
}

/** `data` after `fill`: the same table if that changes nothing. Errors: `migration_failed`. Does not yield. */
export function filled(fill: Fill, data: object, platform: Platform): Result<object> {
	const result = runFill(fill, data, platform);
	if (!result.ok) {
		const what = result.yielded
			? "yielded, but it must not yield. Remove the call that waits"
			: `threw: ${result.message}`;
		return err(new BatonError("migration_failed", `Baton: the option "fill" ${what}\n${result.traceback}`));
	}
	if (platform.isStudio && result.value !== data) warnIfRestless(fill, result.value, platform);
	return ok(result.value);
}
