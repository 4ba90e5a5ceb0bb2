import { Boot } from "../../../bench/peers/openPeer";
import { Server } from "../../../kit/cloud/server";
import { WorldOptions } from "../../../kit/cloud/world";
import { create as createService } from "../../../src/dropIn/profileService";
import { create as createStore } from "../../../src/dropIn/profileStore";
import { ProfileServiceModule } from "../../../src/dropIn/serviceTypes";
import { ProfileStoreModule } from "../../../src/dropIn/storeTypes";
import { SeedReport } from "../runSeed";
import { Api, serviceApi, storeApi } from "./apis";
import { Alarm, Comparer } from "./comparer";
import { Game, OpenApi } from "./game";
import { Ledger } from "./ledger";
import { drawProgram, Program } from "./program";
import { canonical } from "./values";
import { drawRoblox, FOR_ORIGINALS, newWorld } from "../common/platforms";

/** A difference counts only if it also shows in this many replays of the original, each with other latencies. */
const REPLAYS = 7;
/** The originals poll in every frame, which would take most of a run's time at 60 frames a second. */
const OLD_FRAME_SECONDS = 0.1;

function apiOf({ library }: Program, module: unknown): Api {
	return library === "ProfileStore"
		? storeApi(module as ProfileStoreModule)
		: serviceApi(module as ProfileServiceModule);
}

function originalOf(program: Program, boot: Boot): OpenApi {
	const module = program.library === "ProfileStore" ? "peerStore" : "peerService";
	return (server) => {
		const { wait: exactWait } = server.task;
		(server.task as Writable<Server["task"]>).wait = (seconds = OLD_FRAME_SECONDS) => exactWait(seconds);
		return apiOf(program, (boot(server, "test", "simulation", "fleet", module) as { library: unknown }).library);
	};
}

export function dropInOf(program: Program): OpenApi {
	return ({ platform }) => {
		const module = program.library === "ProfileStore" ? createStore(platform) : createService(platform);
		if (program.hasOutside) module.SetConstant("SCAN_BETWEEN_SAVES", 0);
		return apiOf(program, module);
	};
}

function play(
	program: Program,
	openApi: OpenApi,
	roblox: WorldOptions,
	isDropIn: boolean,
	schedule?: ReadonlyArray<number>,
): Ledger {
	const world = newWorld(roblox);
	const ledger = new Ledger(world, isDropIn);
	world.run(() => {
		new Game(program, openApi, ledger).play(schedule);
		const errors = world.takeThreadErrors();
		if (errors !== "") ledger.harm("a thread throws", errors);
		if (isDropIn) ledger.edits.finish();
	});
	return ledger;
}

export interface Comparison {
	readonly program: Program;
	readonly dropIn: Ledger;
	readonly original: Ledger;
	readonly alarms: ReadonlyArray<Alarm>;
}

/** Plays a program on its original, and on `candidate`. */
export function compare(program: Program, seed: number, boot: Boot, candidate = dropInOf(program)): Comparison {
	const roblox = drawRoblox({
		seed,
		profile: program.profile,
		maxSeconds: 10_000,
		switches: FOR_ORIGINALS,
	});
	const original = play(program, originalOf(program, boot), roblox, false);
	const dropIn = play(program, candidate, roblox, true, original.times);
	const comparer = new Comparer(program, dropIn, original);
	let { alarms } = comparer;
	for (const exemption of comparer.exemptions) dropIn.edits.allow(exemption);
	for (const replay of $range(1, REPLAYS)) {
		if (alarms.isEmpty()) break;
		const again = play(
			program,
			originalOf(program, boot),
			{ ...roblox, seed: seed + replay },
			false,
			original.times,
		);
		const standing = new Set(new Comparer(program, dropIn, again).alarms.map(({ name }) => name));
		alarms = alarms.filter(({ name }) => standing.has(name));
	}
	// The judge's findings count whatever the original does. Their names omit times, which differ between runs.
	const broken = dropIn.findings.problems.map((text) => ({ name: text.gsub("[%d.]+%.%d+", "…")[0], detail: text }));
	return { program, dropIn, original, alarms: [...broken, ...alarms] };
}

/** Removes each step that the first alarm does not need, while `goesOn` returns true. */
function shrink(first: Comparison, seed: number, boot: Boot, goesOn: () => boolean): Comparison {
	const [{ name }] = first.alarms;
	let best = first;
	for (let index = first.program.steps.size() - 1; index >= 0 && goesOn(); index--) {
		const steps = best.program.steps.filter((_, at) => at !== index);
		const shorter = compare({ ...best.program, steps }, seed, boot);
		if (shorter.alarms.some((alarm) => alarm.name === name)) best = shorter;
	}
	return best;
}

function textOf({ program, dropIn, alarms }: Comparison): string {
	const plain = (value: object): string => canonical(value).gsub('"', "")[0];
	const steps = program.steps.map((step, index) => {
		const rest = { ...step, id: undefined, kind: undefined, gap: undefined };
		return string.format("%9.2f %s %s", dropIn.times[index], step.id, plain(rest));
	});
	const told = alarms.map(({ name, detail }) =>
		detail === "" ? name : name.find("…")[0] !== undefined ? detail : `${name} (${detail})`,
	);
	return [told.join("; "), plain({ ...program, steps: undefined }), ...steps].join("\n");
}

/**
 * Plays the program of a seed on the original and on the drop-in. It fails if the drop-in breaks one of the judge's
 * rules, or its results are worse or slower. A failing program is shrunk while `mayShrink` returns true.
 */
export function playDifferential(seed: number, boot: Boot, mayShrink: () => boolean = () => false): SeedReport {
	const whole = compare(drawProgram(seed), seed, boot);
	const shown = whole.alarms.isEmpty() ? whole : shrink(whole, seed, boot, mayShrink);
	const { program, dropIn } = whole;
	const { counts } = dropIn.findings;
	const count = (what: string): unknown => counts.set(what, (counts.get(what) ?? 0) + 1);
	count(`programs on ${program.library}`);
	if (program.hasStudio) count("programs with Studio");
	if (program.hasOutside) count("programs with state outside Data");
	if (program.yields !== undefined) count("programs with a yielding listener");
	for (const step of program.steps)
		count(step.kind === "fault" ? `fault ${step.fault.service} ${step.fault.effect}` : `step ${step.kind}`);
	const { world } = dropIn;
	return {
		seed,
		mood: program.steps.some(({ kind }) => kind === "fault" || kind === "crash") ? "stormy" : "calm",
		failure: shown.alarms.isEmpty() ? undefined : textOf(shown),
		violations: [],
		injections: [],
		serverSeconds: world.servers.reduce(
			(sum, { startedAt, endedAt = world.now() }) => sum + endedAt - startedAt,
			0,
		),
		writes: dropIn.writes,
		counts: [...counts],
		trace: () =>
			`The original:\n${shown.original.world.trace.toText()}\nThe drop-in:\n${shown.dropIn.world.trace.toText()}`,
	};
}
