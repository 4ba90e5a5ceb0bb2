import { writeFileSync } from "node:fs";
import type { Play } from "../../scenarios/results/case.ts";
import { fromRoot } from "../lib/root.ts";
import { playScenarios } from "../scenarios/play.ts";
import type { Colours } from "./colours.ts";
import { comparisonOf } from "./comparison.ts";

/** The scenario that the picture shows. */
const CASE = "crash-play-kept";

/** The seconds of play that docs/ship.md lets a crash cost. */
const MOST_LOST = { usual: 4, alone: 5, trading: 7 } as const;

/** What a crash did to a player, in whole seconds: so a small change of the trace leaves the picture as it is. */
export interface Crash {
	readonly coinsBefore: number;
	readonly coinsAfter: number;
	readonly waitSeconds: number;
	readonly lostSeconds: number;
}

/** Reads the crash out of a played case: the coins are those that the servers told in the trace. */
export function crashOf({ measured, timeline }: Play): Crash {
	const crashedAt = timeline.find(({ text }) => text === "crash")?.at;
	if (crashedAt === undefined || measured.lostSeconds === undefined) throw new Error(`${CASE} has no crash`);
	let coinsBefore = 0;
	let coinsAfter: number | undefined;
	for (const { at, text } of timeline) {
		const [, has, earns] = /is in, with (\d+) coins$|earns (\d+) coins$/.exec(text) ?? [];
		if (at > crashedAt) coinsAfter = has === undefined ? coinsAfter : Number(has);
		else if (has !== undefined) coinsBefore = Number(has);
		else if (earns !== undefined) coinsBefore += Number(earns);
	}
	if (coinsAfter === undefined) throw new Error(`in ${CASE}, the player never came back`);
	return {
		coinsBefore,
		coinsAfter,
		waitSeconds: Math.round(measured.waitSeconds),
		lostSeconds: Math.ceil(measured.lostSeconds),
	};
}

export const THEMES: Readonly<Record<"light" | "dark", Colours>> = {
	light: {
		ink: "#1f2328",
		quiet: "#59636e",
		play: "#1a7f37",
		wait: "#f2cc60",
		crash: "#cf222e",
		onPlay: "#ffffff",
		onWait: "#1f2328",
	},
	dark: {
		ink: "#f0f6fc",
		quiet: "#9198a1",
		play: "#3fb950",
		wait: "#9e6a03",
		crash: "#f85149",
		onPlay: "#0d1117",
		onWait: "#ffffff",
	},
};

/** Wide enough for the text on the bar of the wait, and narrow enough for a phone. */
const WIDTH = 640;
const CRASH_X = 270;
const PIXELS_PER_SECOND = 11;

/** The crash as an SVG: one row for each server, and time from left to right. */
export function pictureOf({ coinsBefore, coinsAfter, waitSeconds, lostSeconds }: Crash, colours: Colours): string {
	const { usual, alone, trading } = MOST_LOST;
	if (lostSeconds > usual) throw new Error(`${CASE} loses ${lostSeconds} s, more than the picture promises`);
	const { ink, quiet, play, wait, crash, onPlay, onWait } = colours;
	const backX = CRASH_X + waitSeconds * PIXELS_PER_SECOND;
	const text = (x: number, y: number, fill: string, words: string, more = ""): string =>
		`<text x="${x}" y="${y}" fill="${fill}"${more}>${words}</text>`;
	const bar = (x: number, y: number, width: number, fill: string): string =>
		`<rect x="${x}" y="${y}" width="${width}" height="44" rx="6" fill="${fill}"/>`;
	const middle = ' text-anchor="middle"';
	const title = `Ann has ${coinsBefore} coins when her server crashes. ${waitSeconds} seconds later she is on another server, with ${coinsAfter} coins.`;
	return [
		`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} 244" role="img" font-family="system-ui, -apple-system, 'Segoe UI', Roboto, 'DejaVu Sans', sans-serif" font-size="18">`,
		`<title>${title}</title>`,
		text(4, 20, quiet, "Server 1"),
		bar(4, 32, CRASH_X - 4, play),
		text((CRASH_X + 4) / 2, 60, onPlay, `Ann has ${coinsBefore} coins`, middle),
		`<path d="M${CRASH_X} 24V176" stroke="${crash}" stroke-width="3" stroke-dasharray="6 5"/>`,
		text(CRASH_X + 14, 60, crash, "The server crashes", ' font-weight="600"'),
		text(4, 147, quiet, "Server 2"),
		bar(CRASH_X + 2, 120, backX - CRASH_X - 4, wait),
		text((CRASH_X + backX) / 2, 148, onWait, `${waitSeconds} seconds`, middle),
		bar(backX, 120, WIDTH - backX - 4, play),
		text((backX + WIDTH - 4) / 2, 148, onPlay, `Ann has ${coinsAfter} coins`, middle),
		text(4, 208, ink, `A crash normally loses at most ${usual} seconds of progress.`),
		text(4, 234, quiet, `Up to ${alone} s for a lone player, and ${trading} s while trades are being saved.`),
		"</svg>",
		"",
	].join("\n");
}

const fileOf = (name: string, theme: string): string => fromRoot("docs", "public", `${name}-${theme}.svg`);

/** Plays the crash on the emulated cloud, with services as slow as Roblox's, and draws both pictures for each theme. */
export async function drawPictures(
	place: string,
): Promise<ReadonlyArray<{ readonly path: string; readonly svg: string }>> {
	const [played] = await playScenarios(place, ["live"], {
		seed: 1,
		only: CASE,
		onProgress: () => {},
		onLog: () => {},
	});
	if (played === undefined) throw new Error(`the place has no case ${CASE}`);
	const crash = crashOf(played.live);
	return Object.entries(THEMES).flatMap(([theme, colours]) => [
		{ path: fileOf("crash", theme), svg: pictureOf(crash, colours) },
		{ path: fileOf("comparison", theme), svg: comparisonOf(colours) },
	]);
}

/** Writes the picture of a crash, which README.md and the home page show, and the comparison of "Quotas and costs". */
export async function writePictures(place: string): Promise<void> {
	for (const { path, svg } of await drawPictures(place)) writeFileSync(path, svg);
}
