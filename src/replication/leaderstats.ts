import { DeepReadonly } from "../data/deepReadonly";
import { DataDriver } from "../driver/dataDriver";
import { withoutEffect } from "../editing/functionRun";
import { events } from "../editing/pendingEvents";
import { ShownStat, showStat } from "../platform/instances";
import { checkDot } from "../util/callStyle";
import { noYield } from "../util/noYield";
import { mustBe } from "../util/options";
import { checkCall, followProfiles, warningOfFailures, warningOnce } from "./follow";

/** The options of {@link leaderstats}. */
export interface LeaderstatsOptions {
	/** The names of the columns, from left to right. Any others follow in alphabetical order. */
	readonly order?: ReadonlyArray<string>;
}

/**
 * Keeps Roblox's player list up to date. `stats` has a function for each column, which returns a number or a string and
 * must not yield. If one throws, Baton logs a warning and keeps the column's value. An existing value of the same name
 * in the `leaderstats` folder is reused, and an IntValue rounds the number. Your other values in that folder are kept.
 * Columns are in alphabetical order, unless you pass `options.order`.
 *
 * Does not yield. Throws if an argument is invalid.
 */
export function leaderstats<T extends object>(
	driver: DataDriver<T>,
	stats: Readonly<Record<string, (data: DeepReadonly<T>) => number | string>>,
	options: LeaderstatsOptions = {},
): void {
	checkDot(driver, "Baton.leaderstats");
	checkCall("leaderstats", driver, options, { order: mustBe("a list of names", (value) => typeIs(value, "table")) });
	const names = namesInOrder(stats, options.order ?? []);
	const { platform } = driver;
	const report = warningOfFailures(driver, "leaderstats");
	const tellReplaced = warningOnce(
		driver,
		"leaderstat_replaced",
		(key) => `leaderstats replaced one of your game's own instances for "${key}"`,
	);
	followProfiles(driver, report, (player, profile) => {
		const own = new Map<string, ShownStat>();
		// Avoid allocations on each change: create the closures once, and pass their result through `picked`.
		let picked: number | string;
		const picks = names.map((name) => () => {
			picked = stats[name](profile.data);
		});
		const show = (name: string, index: number): void => {
			const result = noYield(picks[index], platform.task.cancel);
			if (!result.ok) return report(profile.key, `the function of "${name}" failed: ${result.message}`);
			const kind = typeOf(picked);
			if (kind !== "number" && kind !== "string")
				return report(profile.key, `the function of "${name}" must return a number or a string, not ${kind}`);
			if (own.get(name)?.change(picked) === true) return;
			const stat = showStat(player, name, picked, names.size() - index);
			own.set(name, stat);
			if (stat.replaced !== undefined)
				tellReplaced(
					profile.key,
					`the ${stat.replaced} "${name}" cannot hold this stat. Make it a StringValue, or remove it`,
				);
		};
		// With immediate signals, a stat's `Changed` handlers hear an undo like any listener (rule E26).
		const showUndo = (name: string, index: number): void => withoutEffect(platform, () => show(name, index));
		return () => names.forEach(events.mode === "paused" ? showUndo : show);
	});
}

function namesInOrder(stats: unknown, order: ReadonlyArray<string>): Array<string> {
	const usage = "Baton: leaderstats needs a table with a function for each column's name";
	if (!typeIs(stats, "table")) error(usage, 3);
	const rest = new Set<string>();
	for (const [name, pick] of stats as Map<unknown, unknown>) {
		if (!typeIs(name, "string") || !typeIs(pick, "function")) error(usage, 3);
		rest.add(name);
	}
	for (const name of order) {
		if (!rest.delete(name))
			error(`Baton: leaderstats: "${name}" in option "order" is not the name of a stat, or is listed twice`, 3);
	}
	return [...order, ...[...rest].sort()];
}
