import { runLuauProgram } from "../host/runProgram.ts";
import type { Bench, Cell } from "../../bench/cell.ts";

export interface BenchOptions {
	readonly seed: number;
	readonly onProgress: (text: string) => void;
	readonly onLog: (text: string) => void;
}

/** The parts, each with the latency profile it is played in; each gets a VM of its own. */
const PARTS = [
	{ part: "requests", profile: "live" },
	{ part: "pets", profile: "live" },
	{ part: "waits", profile: "fast" },
	{ part: "waits", profile: "live" },
	{ part: "crashes", profile: "live" },
	{ part: "shared", profile: "live" },
] as const;

/** The parts that measure CPU time, which depends on the optimization level. */
const TIMED_PARTS = ["cpu", "busy"];

async function playPart(place: string, part: Readonly<Record<string, string>>, options: BenchOptions): Promise<Bench> {
	let head: Pick<Bench, "rows" | "libraries"> = { rows: [], libraries: [] };
	const cells: Array<Cell> = [];
	await runLuauProgram(
		{
			places: [place],
			program: "bench",
			isOptimized: TIMED_PARTS.includes(part.part!),
			argument: { ...part, seed: String(options.seed) },
		},
		{
			limitSeconds: 1200,
			onEvent: (event) => {
				if (event.type === "log") options.onLog(event.text);
				else if (event.type === "benchTable") head = { rows: event.rows, libraries: event.libraries };
				else if (event.type === "benchCell") {
					cells.push(event.cell);
					options.onProgress(`${event.cell.library}, ${event.cell.row}`);
				}
			},
		},
	);
	return { ...head, cells };
}

/** So many crashes with Baton, in each latency profile. */
export async function playCrashes(place: string, count: number, options: BenchOptions): Promise<Array<Cell>> {
	const parts = ["fast", "live"].map((profile) => ({ part: "crashes", profile, crashes: String(count) }));
	const played = await Promise.all(parts.map((part) => playPart(place, part, options)));
	return played.flatMap(({ cells }) => cells);
}

/** CPU figures, which are of this machine; play them alone. */
export async function playCpu(place: string, options: BenchOptions): Promise<Bench> {
	return playPart(place, { part: "cpu", profile: "fast" }, options);
}

/** The same for the README's game. */
export async function playBusy(place: string, options: BenchOptions): Promise<Bench> {
	return playPart(place, { part: "busy", profile: "live" }, options);
}

/** The steps that others have timed on Roblox, with the drop-ins too. Fails if a hop misses its goal. */
export async function playReplay(place: string, options: BenchOptions): Promise<Bench> {
	return playPart(place, { part: "replay", profile: "near" }, options);
}

/** Counts and waits, which are the same on every machine. */
export async function playBench(place: string, options: BenchOptions): Promise<Bench> {
	const [requests, ...waits] = await Promise.all(PARTS.map((part) => playPart(place, part, options)));
	return { ...requests!, cells: [requests!, ...waits].flatMap(({ cells }) => cells) };
}
