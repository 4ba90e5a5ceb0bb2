import { Platform } from "../platform/platform";
import { warnOnce } from "../util/diagnostics/warnings";
import { ProfileName } from "./editedProfile";

/** What to write instead of the members of ProfileStore's profiles. */
const CURES = new Map<unknown, string>([
	["Data", "Read profile.data, and write with profile:edit(function(data) data.coins += 1 end)"],
	["Save", "Call profile:save(), which yields until the data is saved"],
]);

/** The table in which Baton stores the value of `profile.data`. */
export interface DataField<D> {
	data: D;
}

/**
 * Adds the field `data` to a new profile, and returns the table that holds it. That is the profile's `__index` table,
 * so that assigning `profile.data` fires `__newindex`, which throws. The first read of `profile.Data` or
 * `profile.Save`, ProfileStore's spellings, warns. It returns nil, since code for both libraries uses `profile.Data or
 * profile.data`.
 */
export function dataFieldOf<D>(profile: object, subject: ProfileName, data: D, platform: Platform): DataField<D> {
	const ownClass = getmetatable(profile) as Record<string, unknown>;
	const behind = table.clone(ownClass) as Record<string, unknown> & DataField<D>;
	behind.data = data;
	const missing = (_: object, name: unknown): undefined => {
		const cure = CURES.get(name);
		if (cure === undefined) return;
		warnOnce(
			platform,
			"data_misspelled",
			`Baton: profile.${name} of "${subject.key}" is nil. ${cure}\n${debug.traceback(undefined, 2)}`,
			subject,
			`profile.${name}`,
		);
	};
	const assign = (_: object, name: defined, value: unknown): void => {
		if (name === "data" || name === "Data")
			error(`Baton: profile.${name} cannot be assigned. Write with profile:edit or profile:update`, 2);
		rawset(profile, name, value);
	};
	setmetatable(behind, { __index: missing });
	const own = { __index: behind, __newindex: assign, __tostring: ownClass.__tostring };
	// roblox-ts's `instanceof` finds the class through the metatable's own metatable.
	setmetatable(profile, setmetatable(own, ownClass as never) as never);
	return behind;
}

/**
 * Returns the profile's metatable, and an `__index` function that makes reads of `profile.data` call `read`. Set
 * `__index` back to `field`, the result of {@link dataFieldOf}, to make reads fast again.
 */
export function dataRedirectOf<D>(
	profile: object,
	field: DataField<D>,
	read: () => unknown,
): [{ __index: unknown }, Callback] {
	const redirect = (_: object, name: string): unknown => (name === "data" ? read() : field[name as "data"]);
	return [getmetatable(profile) as { __index: unknown }, redirect];
}
