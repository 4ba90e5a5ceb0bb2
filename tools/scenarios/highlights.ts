import type { Measured } from "../../scenarios/results/case.ts";

/** A case that `npm start` tells in a game owner's words. */
export interface Highlight {
	readonly id: string;
	readonly event: string;
	/** What comes of it, if its promise is kept. */
	readonly ending: (measured: Measured) => string;
}

function seconds(value: number | undefined): string {
	if (value === undefined) throw new Error("a case that npm start tells has not measured its time");
	return `${value.toFixed(1)} s`;
}

export const HIGHLIGHTS: ReadonlyArray<Highlight> = [
	{
		id: "other-server-connected",
		event: "A player joins a second server before the first has released the session lock.",
		ending: ({ waitSeconds }) => `The player loads after ${seconds(waitSeconds)}, with the latest data.`,
	},
	{
		id: "crash-play-kept",
		event: "A server crashes in the middle of play.",
		ending: ({ waitSeconds, lostSeconds }) =>
			`The player is back after ${seconds(waitSeconds)}, and has lost ${seconds(lostSeconds)} of progress.`,
	},
	{
		id: "close-in-outage",
		event: "A server shuts down during a DataStore outage, with under 1 KB of changes per player.",
		ending: ({ lostSeconds }) =>
			`The player has lost ${seconds(lostSeconds)} of progress. With larger changes, all progress since the outage began is lost.`,
	},
	{
		id: "trade-interrupted-5",
		event: "A server crashes after it has committed a trade, but before it has saved both players.",
		ending: () => "Both players have what they traded for. Nothing is duplicated or lost.",
	},
	{
		id: "receipt-crash",
		event: "A server crashes during a purchase, and Roblox retries it.",
		ending: () => "The buyer gets the coins exactly once.",
	},
];
