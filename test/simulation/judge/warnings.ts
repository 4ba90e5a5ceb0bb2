import { Server } from "../../../kit/cloud/server";

/** A server warns of each cause once in so many seconds. */
const QUIET_SECONDS = 300;

/** The causes of `tails.uncovered`, each with a part of the warning that the guarantees promise. */
const WARNINGS = {
	heartbeat: "presence cannot be written",
	entry: "cannot be kept in MemoryStore",
	spill: "cannot be kept in the data store",
	size: "players change more than can be kept",
	slow: "a save went ahead",
	trade: "a trade, transaction or purchase is slow",
};

const LOSSES = ["not known to be", "are lost", "edits are dropped"];

export type Cause = keyof typeof WARNINGS;

/** The causes that tell of failing tails. */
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
		// Presence warns once for an outage of any length.
		const since = cause === "heartbeat" ? 0 : from - QUIET_SECONDS;
		return hasWarned(server, since, WARNINGS[cause]);
	});
}

/** Whether a server has said that changes of this key are lost, or may be. */
export function tellsLoss(server: Server, since: number, key: string): boolean {
	const says = (name: string): boolean => LOSSES.some((part) => hasWarned(server, since, name, part));
	// A closing server lists its keys without quotes.
	return ['"', " (", ",", "."].some((after) => says(key + after));
}
