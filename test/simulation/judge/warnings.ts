import { Server } from "../../../kit/cloud/server";

/** The interval between a server's warnings for the same cause. */
const QUIET_SECONDS = 300;

/** The causes of `tails.uncovered`, each with the code of the warning that the guarantees promise. */
const WARNINGS = {
	heartbeat: "[heartbeat_failing]",
	entry: "[log_failing]",
	spill: "[log_failing]",
	size: "[log_too_large]",
	slow: "[log_slow]",
	trade: "[commit_slow]",
};

/** Two causes share a code, and only the text tells them apart. */
const FAILING_STORES: Partial<Record<Cause, string>> = {
	entry: "written to MemoryStore",
	spill: "written to the DataStore",
};

/** The codes of the warnings that say that a key's changes are lost, or may be. */
const LOSSES = [
	"[session_lost]",
	"[shutdown_unsaved]",
	"[shutdown_unflushed]",
	"[store_rejected_data]",
	"[released_undecided]",
	"[commit_left_over]",
	"[edits_dropped]",
];

export type Cause = keyof typeof WARNINGS;

/** The causes that mean that the log is failing. */
export const FAILING: ReadonlyArray<Cause> = ["heartbeat", "entry", "spill", "size", "slow"];

/** When a server has first given a warning with all of these parts, at `since` or later. A line break matches its end. */
export function warnedAt({ world, name }: Server, since: number, ...parts: Array<string>): number | undefined {
	const { events } = world.trace;
	let first: number | undefined;
	for (let index = events.size() - 1; index >= 0 && events[index].at >= since; index--) {
		const { server, text, at } = events[index];
		if (server !== name || text.sub(1, 5) !== "warn ") continue;
		if (parts.every((part) => `${text}\n`.find(part, 1, true)[0] !== undefined)) first = at;
	}
	return first;
}

export function hasWarned(server: Server, since: number, ...parts: Array<string>): boolean {
	return warnedAt(server, since, ...parts) !== undefined;
}

/** Whether a warning of one of these causes covers `from`, or has come since. */
export function warnsOf(server: Server, from: number, causes: ReadonlyArray<Cause>): boolean {
	return causes.some((cause) => {
		// Failing heartbeats cause one warning for an outage of any length.
		const since = cause === "heartbeat" ? 0 : from - QUIET_SECONDS;
		return hasWarned(server, since, WARNINGS[cause], FAILING_STORES[cause] ?? "");
	});
}

/** Whether a server has said that changes of this key are lost, or may be. */
export function tellsLoss(server: Server, since: number, key: string): boolean {
	const says = (name: string): boolean => LOSSES.some((part) => hasWarned(server, since, name, part));
	// A closing server lists its keys without quotes.
	return ['"', " (", ",", "."].some((after) => says(key + after));
}
