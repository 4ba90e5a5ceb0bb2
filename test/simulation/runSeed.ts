import { SeededRandom } from "../../kit/cloud/random";
import { Oracle, Violation } from "./oracle/oracle";
import { playCalmCrash } from "./main/crashSeed";
import { playDrill } from "./drills/drillSeed";
import { playEconomy } from "./economy/economySeed";
import { playEveryday } from "./everyday/everydaySeed";
import { drawSize } from "./main/gameSize";
import { heal } from "./main/finalChecks";
import { playImpatient } from "./impatient/impatientSeed";
import { Injection, Injections } from "../../kit/chaos/injections";
import { playIslands } from "./islands/islandsSeed";
import { Game, Lobby } from "./main/lobby";
import { playLoadSeed } from "./load/loadSeed";
import { playMixed } from "./mixed/mixedSeed";
import { playOutageSeed } from "./outage/outageSeed";
import { playStrained } from "./strained/strainedSeed";
import { failureText } from "./oracle/failureText";
import { drawSwitches, makeFaultPlan, Mood, FaultPlan } from "./common/faultPlan";
import { Workload } from "./main/workload";
import { drawWorld } from "./common/platforms";

/** What a run came to. */
export interface SeedReport {
	readonly seed: number;
	readonly mood: Mood;
	/** Why it failed, with a timeline; undefined where every rule was kept. */
	readonly failure?: string;
	/** The rules that were broken, in order; none where the game itself failed. */
	readonly violations: ReadonlyArray<Violation>;
	/** What went wrong on purpose, in order. */
	readonly injections: ReadonlyArray<Injection>;
	/** Virtual seconds that its servers ran, all together. */
	readonly serverSeconds: number;
	/** How many values were stored. */
	readonly writes: number;
	/** How often each fault hit, and how often each rare thing came about. Each game has its own rows. */
	readonly counts: ReadonlyArray<readonly [what: string, times: number]>;
	/** Everything that crossed the cloud, as text. */
	readonly trace: () => string;
}

/**
 * From this seed on every game is rich: it draws rates of its own for messages that are lost, doubled and late and for
 * writes that fail or lose their answers, clocks that drift, and no less than five users. Lower seeds play smaller games.
 */
const FIRST_RICH = 1_000_000;

/** The games that every so many seeds play after their main one. An everyday game takes about as long as that. */
const SIDE_GAMES = [
	{ name: "impatient", every: 1, play: playImpatient },
	{ name: "crash", every: 1, play: playCalmCrash },
	{ name: "strained", every: 3, play: playStrained },
	{ name: "everyday", every: 5, play: playEveryday },
	{ name: "economy", every: 4, play: playEconomy },
	{ name: "mixed", every: 1, play: playMixed, isSearchOnly: true },
	{ name: "islands", every: 1, play: playIslands, isSearchOnly: true },
	{ name: "drill", every: 1, play: playDrill, isSearchOnly: true },
	{ name: "outage", every: 2, play: playOutageSeed, isSearchOnly: true },
	{ name: "load", every: 7, play: playLoadSeed, isSearchOnly: true },
];

/** How a seed is to be played. */
export interface SeedOptions {
	/** What is left out of what goes wrong: names and sources of injections. */
	readonly spared?: ReadonlySet<string>;
	/** The only game to play: `main`, or the name of a side game. */
	readonly only?: string;
	/** Leaves out the games that only the search plays, and not the specs. */
	readonly isSpec?: boolean;
}

/** Plays the games of a seed, up to the first that breaks a rule. */
export function playSeed(seed: number, { spared = new Set(), only, isSpec = false }: SeedOptions = {}): SeedReport {
	let report: SeedReport =
		(only ?? "main") === "main"
			? playMain(seed, spared)
			: {
					seed,
					mood: "calm",
					violations: [],
					injections: [],
					serverSeconds: 0,
					writes: 0,
					counts: [],
					trace: () => "",
				};
	for (const { name, every, play, isSearchOnly = false } of SIDE_GAMES) {
		if (report.failure !== undefined || !spared.isEmpty()) break;
		if (only !== undefined ? only !== name : seed % every !== 0 || (isSpec && isSearchOnly)) continue;
		const { failure, trace, counts = new Map<string, number>() } = play(seed);
		report = { ...report, counts: [...report.counts, ...counts] };
		if (failure !== undefined || only !== undefined) report = { ...report, failure, trace };
	}
	return report;
}

/**
 * Plays a game drawn from `seed` (servers, users, what they do, what goes wrong), then lets everything work again, and
 * judges every change of the store and every answer on the way. The same seed plays the same rules.
 */
function playMain(seed: number, spared: ReadonlySet<string>): SeedReport {
	const random = new SeededRandom(seed).fork("simulation");
	const world = drawWorld({
		seed,
		profile: random.chance(0.5) ? "fast" : "live",
		switches: drawSwitches(random.fork("switches")),
	});
	const oracle = new Oracle(world);
	const injections = new Injections(world, spared);
	const isRich = seed >= FIRST_RICH;
	const size = drawSize(random, isRich);
	const tails = random.fork("tails");
	const isBulky = tails.chance(0.5);
	let faultPlan: FaultPlan | undefined;
	const [isOk, cause] = pcall(() =>
		world.run(() => {
			const drawn = makeFaultPlan(world, random.fork("weather"), size.seconds, injections, { isRich, isBulky });
			faultPlan = drawn;
			const soonStale = random.chance(0.4);
			if (soonStale) oracle.staleSeconds = 30;
			const lobbies = new Array<Lobby>();
			const rules: Game = {
				oracle,
				random: random.fork("players"),
				injections,
				isCalm: drawn.mood === "calm",
				isRich,
				autosaveSeconds: random.chance(0.5)
					? tails.fork("autosave").chance(0.5)
						? undefined
						: 60
					: random.integer(5, 30),
				lockWaitSeconds: drawn.mood === "calm" || random.chance(0.7) ? 15 : random.integer(5, 15),
				lockTtlSeconds: soonStale ? 20 : 180,
				lockSkewSeconds: soonStale ? 10 : 60,
				flushSeconds: random.chance(0.5) ? 30 : random.integer(1, 20),
				// From tails that mostly fit the primary log to ones that never do.
				bulk: isBulky ? 500 * 24 ** tails.fraction() : undefined,
				awaitsSweep: tails.chance(0.03),
				lobbies,
			};
			const workload = new Workload(world, rules, size);
			workload.play();
			heal(world, rules, workload, size);
		}),
	);
	const mood = faultPlan?.mood ?? "calm";
	for (const { name, handle } of faultPlan?.faults ?? []) oracle.count(`fault ${name}`, handle.hits);
	const counts = new Array<readonly [string, number]>();
	for (const [what, times] of oracle.counts) counts.push([what, times]);
	counts.sort((a, b) => a[0] < b[0]);
	const trace = () => world.trace.toText();
	const { violations } = oracle;
	const report = {
		seed,
		mood,
		violations,
		injections: injections.all,
		serverSeconds: oracle.serverSeconds(),
		writes: oracle.writes,
		counts,
		trace,
	};
	if (isOk && violations.isEmpty()) return report;
	return { ...report, failure: failureText(`seed ${seed} (${mood})`, world, oracle, isOk ? undefined : cause) };
}

/** As {@link playSeed}; throws where a rule was broken, with the seed and a timeline. */
export function runSeed(seed: number, only?: string): SeedReport {
	const report = playSeed(seed, { only, isSpec: true });
	if (report.failure !== undefined) {
		error(
			`${report.failure}\nnpm run simulate -- --seed ${seed} plays it again, with as little as possible going wrong.`,
			0,
		);
	}
	return report;
}
