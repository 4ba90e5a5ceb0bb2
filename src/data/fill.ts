import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { err, ok, Result } from "../result";
import { gameLine } from "../util/gameLine";
import { noYield } from "../util/noYield";
import { warnOnce } from "../util/warnings";
import { draftOf, fold, Sources } from "./fold";
import { changedPath, warnOfIgnoredData, warnOfSplitChange } from "./slips";

/** The option `fill`. */
export type Fill = (draft: never) => unknown;

function run(fill: Fill, data: object, platform: Platform): object {
	const sources: Sources = new Map();
	const draft = draftOf(data, sources);
	const returned = fill(draft as never);
	const after = fold(draft, data, sources);
	if (after === data) warnOfIgnoredData(platform, fill, returned, data);
	else warnOfSplitChange(platform, fill, returned, draft, data);
	return after;
}

/** Studio tries whether `fill` leaves its own result alone. */
function warnIfRestless(fill: Fill, once: object, platform: Platform): void {
	const again = noYield(() => changedPath(run(fill, once, platform), once), platform.task.cancel);
	if (!again.ok || again.value === undefined) return;
	const place = gameLine(fill);
	warnOnce(
		platform,
		"fill_not_idempotent",
		`Baton: "fill" at ${place} changes data${again.value} each time it runs, so at every load. Let it write only what ` +
			`is missing or wrong`,
		{},
		`restless ${place}`,
	);
}

/** `data` after `fill`: the same table if that changes nothing. Errors: `migration_failed`. Does not yield. */
export function filled(fill: Fill, data: object, platform: Platform): Result<object> {
	const ran = noYield(() => run(fill, data, platform), platform.task.cancel);
	if (!ran.ok) {
		const what = ran.yielded ? "yielded, but it must not yield" : `threw: ${ran.message}`;
		return err(new BatonError("migration_failed", `Baton: the option "fill" ${what}\n${ran.traceback}`));
	}
	if (platform.isStudio && ran.value !== data) warnIfRestless(fill, ran.value, platform);
	return ok(ran.value);
}
