import { Platform } from "../platform/platform";
import { Result } from "../result";
import { warnOnce } from "../util/diagnostics/warnings";

const PROFILE_METHODS = new Set<unknown>(["edit", "update", "increment", "set", "save", "release"]);

/**
 * Returns the result of the driver's method `call`. If it has succeeded, the first read of its `data` or of a
 * profile's method warns, since the game has taken it for the profile. That read still returns nil. Does not yield.
 */
export function withDataHint<P extends object>(result: Result<P>, call: string, platform: Platform): Result<P> {
	if (!result.success) return result;
	const missing = (_: object, name: unknown): undefined => {
		if (name !== "data" && !PROFILE_METHODS.has(name)) return;
		const use = name === "data" ? "read result.value.data" : `call result.value:${name}`;
		warnOnce(
			platform,
			"data_misspelled",
			`Baton: ${call} returns a Result, whose ${name} is nil. Check result.success, and ` +
				`${use}\n${debug.traceback(undefined, 2)}`,
			{},
			`result of ${call}`,
		);
	};
	return setmetatable(result, { __index: missing });
}
