import type { Recording } from "../../scenarios/results/recording.ts";
import { playersAt } from "./players.ts";

/** Which part of a recording is shown, in virtual seconds. */
export interface Range {
	readonly start: number;
	readonly end: number;
}

/**
 * From `lead` seconds before the operation, or before the first mishap if that is earlier, to the end. It begins later if
 * nobody plays yet: the first picture is to show a player in play.
 */
export function rangeOf({ since, mishaps, endsAt, events }: Recording, lead: number): Range {
	const first = Math.min(since ?? Infinity, endsAt, ...mishaps.map(({ at }) => at));
	const start = Math.max(0, first - lead);
	if (playersAt(events, start).some(({ state }) => state === "in")) return { start, end: endsAt };
	const firstIn = events.find(({ at, text }) => at > start && at <= first && text.includes(" is in, with "));
	return { start: firstIn?.at ?? start, end: endsAt };
}
