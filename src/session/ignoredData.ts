import { Platform } from "../platform/platform";
import { perPlatform } from "../util/perPlatform";
import { sameData } from "../util/sameData";

/** Places in the game's source. A closure is often made anew for each call. */
const warned = perPlatform(() => new Set<string>());

/**
 * Warns, once for each function, if `change` has returned new data while its draft still equals `data`: it was written
 * for `update`, and does nothing. Does not yield.
 */
export function warnOfIgnoredData(platform: Platform, change: Callback, returned: unknown, data: object): void {
	if (!looksLikeNewData(returned, data)) return;
	const [source, line] = debug.info(change, "sl");
	const place = `${source}:${line}`;
	if (warned(platform).has(place)) return;
	warned(platform).add(place);
	platform.warn(
		`Baton: the function at ${place} returned new data and left its draft alone, so nothing has changed. ` +
			`Write to the draft; or, to return data, use update or ctx.set, or leave out editing()`,
	);
}

/** Whether a function that was given `data` seems to have returned their successor. */
export function looksLikeNewData(returned: unknown, data: object): boolean {
	return typeIs(returned, "table") && hasFieldsOf(returned, data) && !sameData(returned, data);
}

/** An arrow function also returns tables by accident, as in `data.tags.add(tag)`. */
function hasFieldsOf(value: object, data: object): boolean {
	for (const [field] of data as Map<defined, unknown>) if (rawget(value, field) === undefined) return false;
	return true;
}
