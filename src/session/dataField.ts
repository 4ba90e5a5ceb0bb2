import { Platform } from "../platform/platform";
import { gameLine } from "../util/gameLine";
import { warnOnce } from "../util/warnings";
import { ProfileName } from "./profileErrors";

/** Where Baton writes what the game reads as `profile.data`. */
export interface DataField<D> {
	data: D;
}

/**
 * Gives a new profile its field `data`. That lies one table behind the profile, since Luau tells only of writes to a field
 * that a table lacks. Such a write warns, and so does the first read of ProfileStore's `Data`. That stays nil, since
 * `profile.Data or profile.data` is how a program serves both libraries.
 */
export function dataFieldOf<D>(profile: object, subject: ProfileName, data: D, platform: Platform): DataField<D> {
	const ownClass = getmetatable(profile) as Record<string, unknown>;
	const behind = table.clone(ownClass) as Record<string, unknown> & DataField<D>;
	behind.data = data;
	const missing = (_: object, name: unknown): undefined => {
		if (name !== "Data") return;
		warnOnce(
			platform,
			"data_misspelled",
			`Baton: profile.Data of "${subject.key}" is nil. Read profile.data, and write with ` +
				`profile:edit(function(data) data.coins += 1 end)\n${debug.traceback(undefined, 2)}`,
			subject,
			"profile.Data",
		);
	};
	const assign = (_: object, name: defined, value: unknown): void => {
		rawset(name === "data" ? behind : profile, name, value);
		if (name !== "data" && name !== "Data") return;
		warnOnce(
			platform,
			"data_assigned",
			`Baton: what ${gameLine()} assigns to profile.${name} is not saved. Write with profile:edit, or return the new ` +
				`data from the function of profile:update`,
			subject,
			`assigned ${gameLine()}`,
		);
	};
	setmetatable(behind, { __index: missing });
	const own = { __index: behind, __newindex: assign, __tostring: ownClass.__tostring };
	// `instanceof` looks for the class there.
	setmetatable(profile, setmetatable(own, ownClass as never) as never);
	return behind;
}

/**
 * Returns the profile's metatable, and a function for its `__index` that has reads of `profile.data` call `read`. Setting
 * `__index` back to `field`, the result of {@link dataFieldOf}, makes them cost nothing extra again.
 */
export function dataRedirectOf<D>(
	profile: object,
	field: DataField<D>,
	read: () => unknown,
): [{ __index: unknown }, Callback] {
	const redirect = (_: object, name: string): unknown => (name === "data" ? read() : field[name as "data"]);
	return [getmetatable(profile) as { __index: unknown }, redirect];
}
