import { Platform } from "../platform/platform";
import { warnOnce } from "../util/diagnostics/warnings";

/** Seconds that a game has to call `attach`. */
const ATTACH_SECONDS = 20;

/** Warns that the driver `store` is not attached, if `isForgotten` returns true after that time. Does not yield. */
export function expectAttach(platform: Platform, store: string, isForgotten: () => boolean): void {
	platform.task.delay(ATTACH_SECONDS, () => {
		if (!isForgotten()) return;
		warnOnce(
			platform,
			"driver_not_attached",
			`Baton: the game has waited ${ATTACH_SECONDS} s for players' profiles, but driver "${store}" is not ` +
				"attached, so it loads nobody. Call driver:attach(). Profiles from driver.load belong to no player, " +
				"and are not observed or replicated",
			{ store },
		);
	});
}
