import { createHash } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import type { RuleMutant } from "./huntRules.ts";
import { type Ground, type Job, playJobs } from "./play.ts";

/** Each build gets so many seeds in its turn, so that the quick catches come first, and little is played again. */
const TURN_SEEDS = 25;
/** The seeds after this one play the larger games, as fresh seeds do. */
const BASE_SEED = 1_000_000;

/** How far the random search has got with one broken build. */
export interface Hunt {
	/** How many seeds were played. With `alarm`, the last one has raised it. */
	readonly seeds: number;
	readonly alarm?: string;
	/** The seed fails without the mutant too, so it proves nothing. */
	readonly isFalse?: boolean;
}

/** By the mutants' names. */
export type Hunts = Record<string, Hunt>;

export interface BuildOptions {
	readonly place: string;
	readonly workers: number;
	/** The most seeds for each build. */
	readonly seeds: number;
	/** Whether to play lives in place of the default games. */
	readonly lifetimes?: boolean;
	/** Where the hunts are kept between runs. They count for as long as the place is the same. */
	readonly file: string;
	readonly onProgress?: (hunts: Hunts) => void;
}

/** The rules of locks, tails and commits. */
export function isCoreRule(rule: string): boolean {
	return /^([1-7]\.|T|E)/.test(rule);
}

function hashOf(place: string): string {
	return createHash("sha256").update(readFileSync(place)).digest("hex");
}

function readHunts(file: string, hash: string): Hunts {
	if (!existsSync(file)) return {};
	const kept = JSON.parse(readFileSync(file, "utf8")) as { readonly hash: string; readonly hunts: Hunts };
	return kept.hash === hash ? kept.hunts : {};
}

/** Plays the random search on each broken build, up to its first alarm. Goes on where the last run has stopped. */
export async function huntBuilds(mutants: ReadonlyArray<RuleMutant>, options: BuildOptions): Promise<Hunts> {
	const { place, workers, seeds, lifetimes, file } = options;
	const ground: Ground = { place, variants: [], workers };
	const hash = hashOf(place);
	const hunts = readHunts(file, hash);
	const playing = new Set<string>();
	const played = (name: string): number => hunts[name]?.seeds ?? 0;
	const keep = (name: string, hunt: Hunt): void => {
		hunts[name] = hunt;
		writeFileSync(file, JSON.stringify({ hash, hunts }));
		options.onProgress?.(hunts);
	};
	const next = (): (Job & { readonly rule: string; readonly seeds: number }) | undefined => {
		const [rule] = mutants
			.map(({ name }) => name)
			.filter((name) => !playing.has(name) && hunts[name]?.alarm === undefined && played(name) < seeds)
			.sort((a, b) => played(a) - played(b));
		if (rule === undefined) return undefined;
		playing.add(rule);
		const last = Math.min(seeds, played(rule) + TURN_SEEDS);
		return { rule, specs: [], lifetimes, firstSeed: BASE_SEED + played(rule) + 1, seeds: BASE_SEED + last };
	};
	await playJobs(ground, next, (job, { caught }) => {
		playing.delete(job.rule);
		if (caught === undefined) return keep(job.rule, { seeds: job.seeds - BASE_SEED });
		// A mutant that fails before its first seed does not work.
		const isSeed = caught.kind === "seed";
		keep(job.rule, {
			seeds: isSeed ? caught.seed - BASE_SEED : 0,
			alarm: caught.message,
			isFalse: isSeed ? undefined : true,
		});
	});

	const unchecked = Object.entries(hunts).filter(
		([, { alarm, isFalse }]) => alarm !== undefined && isFalse === undefined,
	);
	const controls = [...new Set(unchecked.map(([, hunt]) => BASE_SEED + hunt.seeds))];
	const nextControl = (): Job | undefined => {
		const seed = controls.shift();
		return seed === undefined ? undefined : { specs: [], lifetimes, firstSeed: seed, seeds: seed };
	};
	await playJobs(ground, nextControl, (job, { caught }) => {
		for (const [name, hunt] of unchecked)
			if (BASE_SEED + hunt.seeds === job.seeds) keep(name, { ...hunt, isFalse: caught !== undefined });
	});
	return hunts;
}
