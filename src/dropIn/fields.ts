import { copyOf } from "./copy";
import { Carried, Platform, RawRecord, sameData, unescapeOdd } from "./core";
import { normalize } from "./normalize";
import { ReportUnstorable } from "./report";
import { SizeGuard } from "./scans/sizeGuard";

/** Roblox rejects a write with more user ids or metadata than this. */
const MAX_USER_IDS = 4;
const METADATA_BYTES = 300;

const NAMES = ["UserIds", "RobloxMetaData", "MetaTags", "Cleared", "Locked"] as const;

/** Returns a record's user ids, metadata and meta tags, with defaults for missing ones. */
export function fieldsOf({ UserIds = [], RobloxMetaData = {}, MetaData }: RawRecord): Required<Carried> {
	return { UserIds, RobloxMetaData, MetaTags: MetaData?.MetaTags ?? {}, Cleared: [], Locked: [] };
}

function problemOf(name: keyof Carried, value: object, { http }: Platform): string | undefined {
	if (name === "UserIds") {
		const ids = value as ReadonlyArray<defined>;
		const isValid = ids.size() <= MAX_USER_IDS && ids.every((id) => typeIs(id, "number"));
		return isValid ? undefined : `must be at most ${MAX_USER_IDS} numbers`;
	}
	const isTooLarge = name === "RobloxMetaData" && http.JSONEncode(value).size() > METADATA_BYTES;
	return isTooLarge ? `is larger than ${METADATA_BYTES} bytes` : undefined;
}

/**
 * Returns storable copies of the profile fields in `live` (user ids, metadata, tags) that differ from `last`, or
 * undefined if none does. `tagGuard` limits the meta tags, the only one of them that can be large. Does not yield.
 */
export function changedFields(
	live: Carried,
	last: Carried,
	platform: Platform,
	report: ReportUnstorable,
	tagGuard?: SizeGuard,
): Carried | undefined {
	let changed: Carried | undefined;
	for (const name of NAMES) {
		const value = live[name];
		const guard = name === "MetaTags" ? tagGuard : undefined;
		if (typeOf(value) !== "table" || sameData(unescapeOdd(last[name]), value)) {
			guard?.clear();
			continue;
		}
		const whole = normalize(value!, last[name], { root: name, report, isValidText: guard?.isValidText });
		const normal = guard?.fit(whole, last[name]!) ?? whole;
		guard?.tell(name, report);
		const problem = problemOf(name, normal, platform);
		if (problem !== undefined) report(name, problem, "skipped");
		else if (!sameData(normal, last[name])) changed = { ...changed, [name]: copyOf(normal) };
	}
	return changed;
}
