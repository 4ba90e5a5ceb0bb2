import { availableParallelism } from "node:os";
import { print, step } from "../lib/report.ts";
import { search } from "./play.ts";

/** `hashOf("")`. A build plays nothing for the name of a game that it does not have. */
const EMPTY_TRACE_HASH = "00001505";

/** Two builds, and what to play on both. */
export interface Comparison {
	readonly before: string;
	readonly after: string;
	readonly seeds: ReadonlyArray<number>;
	/** Names for `--game`, or `fleet`. */
	readonly games: ReadonlyArray<string>;
}

/** Plays one game of each seed. Returns the hashes by seed, and with `trace` the lines of the traces. */
async function play(
	place: string,
	game: string,
	seeds: ReadonlyArray<number>,
	trace = false,
): Promise<{ hashes: Map<number, string | undefined>; lines: Array<string> }> {
	const left = [...seeds];
	const hashes = new Map<number, string | undefined>();
	const texts: Array<string> = [];
	await search(place, {
		...(game === "fleet" ? { fleet: true } : { game }),
		workers: Math.min(seeds.length, availableParallelism()),
		next: () => left.shift(),
		shrinkSeconds: 0,
		hash: true,
		trace,
		onReport: ({ seed, hash }) => hashes.set(seed, hash),
		onLog: (text) => texts.push(text),
	});
	return { hashes, lines: texts.join("\n").split("\n") };
}

/** The first line at which two traces differ, as a diff. Ignores source locations, as their hashes do. */
export function firstDifference(before: ReadonlyArray<string>, after: ReadonlyArray<string>): string {
	const plain = (line?: string) => line?.replace(/ServerScriptService\.[\w.]+:\d+/g, "");
	let index = 0;
	while (index < before.length && plain(before[index]) === plain(after[index])) index += 1;
	return `- ${before[index] ?? "(end of trace)"}\n+ ${after[index] ?? "(end of trace)"}`;
}

/** Prints for each game whether both builds give the same trace hashes. Returns whether all do. */
export async function compareTraces({ before, after, seeds, games }: Comparison): Promise<boolean> {
	let traces = 0;
	let differences = 0;
	for (const game of games) {
		const playBoth = async (some: ReadonlyArray<number>, trace?: boolean) =>
			[await play(before, game, some, trace), await play(after, game, some, trace)] as const;
		const [old, current] = await step(`play ${game} on both builds`, () => playBoth(seeds));
		if (seeds.every((seed) => old.hashes.get(seed) === EMPTY_TRACE_HASH)) {
			print(`${game}: skipped, because that commit does not have this game`);
			continue;
		}
		const changed = seeds.filter((seed) => old.hashes.get(seed) !== current.hashes.get(seed));
		traces += seeds.length;
		differences += changed.length;
		if (changed.length === 0) continue;
		const [from, to] = await playBoth(changed.slice(0, 1), true);
		print(
			`${game}: ${changed.length} of ${seeds.length} traces differ. The first difference in seed ${changed[0]}:`,
		);
		print(firstDifference(from.lines, to.lines));
	}
	print(`${seeds.length} seeds, ${traces} traces; ${differences} differ`);
	return traces > 0 && differences === 0;
}
