import { DataDriver } from "../driver/dataDriver";
import { isInServer } from "../driver/isInServer";
import { OpenProfile } from "../session/openProfile";
import { Profile } from "../session/profile";
import { WarningCode } from "../util/diagnostics/warningCodes";
import { logWarning } from "../util/diagnostics/warnings";
import { errorText } from "../util/errorText";
import { checkOptions, Rules } from "../util/options";
import { deferWithFallback } from "../util/threads/defer";

/** Limits the warnings, since a mistake in a game's function repeats for every player and change. */
const MAX_WARNINGS = 10;

export type ReportProblem = (key: string, problem: string) => void;

/**
 * Calls `begin` when a player's profile loads. The function that it returns runs immediately, and synchronously after
 * each change until the player leaves. Neither may yield.
 */
export function followProfiles<T extends object>(
	driver: DataDriver<T>,
	report: ReportProblem,
	begin: (player: Player, profile: Profile<T>) => () => void,
): void {
	const { players } = driver.platform;
	const stops = new Map<Player, () => void>();
	const follow = (player: Player, profile: Profile<T>): void => {
		if (!isInServer(player) || stops.has(player)) return;
		const show = begin(player, profile);
		const showNow = (): void => {
			// A user who rejoins quickly gets the same profile, with a new Player instance.
			if (profile.player !== player) return;
			const [isOk, problem] = pcall(show);
			if (!isOk) report(profile.key, errorText(problem));
		};
		stops.set(player, OpenProfile.watch(profile, showNow));
		showNow();
	};
	const stop = (player: Player): void => {
		stops.get(player)?.();
		stops.delete(player);
	};
	driver.onReady.connect(follow);
	// The connection must outlive the calling script.
	driver.platform.task.spawn(() =>
		// Deferred until after the game's `PlayerRemoving` handlers, which may still edit the profile.
		players.PlayerRemoving.Connect((player) => deferWithFallback(driver.platform.task, () => stop(player))),
	);
	for (const player of players.GetPlayers()) {
		const profile = driver.get(player.UserId);
		if (profile?.player === player) follow(player, profile);
	}
}

/** Throws at the caller of `what` if the driver or an option is invalid. */
export function checkCall<O extends object>(what: string, driver: unknown, options: O, rules: Rules<O>): void {
	if (!(driver instanceof DataDriver)) error(`Baton: the first argument of ${what} must be a DataDriver`, 3);
	checkOptions(what, options, rules, 3);
}

/** Returns a function that warns of each problem once, with the first key that has it. */
export function warningOnce<T extends object>(
	driver: DataDriver<T>,
	code: WarningCode,
	textOf: (key: string) => string,
): ReportProblem {
	const told = new Set<string>();
	return (key, problem) => {
		if (told.has(problem) || told.size() >= MAX_WARNINGS) return;
		told.add(problem);
		logWarning(driver.platform, code, `Baton: ${textOf(key)}: ${problem}`, { store: driver.name, key });
	};
}

/** Like `warningOnce`, for failures that stop `what` from showing new data. */
export function warningOfFailures<T extends object>(driver: DataDriver<T>, what: string): ReportProblem {
	return warningOnce(
		driver,
		"display_failed",
		(key) => `${what} cannot show the data of "${key}", so the player keeps seeing the old values`,
	);
}
