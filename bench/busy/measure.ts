import { Server } from "../../kit/cloud/server";
import { simulate } from "../../kit/cloud/simulate";
import { firstRecord } from "../../scenarios/cases/crowd";
import { workloads } from "../../scenarios/cases/workloads";
import { Cell, Row } from "../cell";
import { CpuClock, median, runningClock } from "../cpu";
import { Library } from "../library";
import { Boot } from "../peers/openPeer";
import { BusyGame, BusyWorkload, keepBusy } from "./play";

const PLAYERS = 50;
const WORKLOADS: ReadonlyArray<BusyWorkload> = ["pets", "tycoon"];
const JOIN_SECONDS = 3;
/** Long enough for tails of their usual size. */
const WARM_SECONDS = 30;
/** Each window has two heartbeats. */
const WINDOW_SECONDS = 6;
const FRAMES = 60;
/** The machine's speed drifts, so the games take turns, and each run is compared with its neighbour. */
const ROUNDS = 5;
const WINDOWS = 3;

const row = (id: string, title: string): Row => ({ id, part: "busy", title, points: ["22 KB", "135 KB"] });

export const busyRows: ReadonlyArray<Row> = [
	row("busy-cpu", "CPU, % of a core"),
	row("busy-frame", "Longest frame, ms"),
	row("busy-equal", "CPU, relative to ProfileStore"),
	row("busy-range", "Range of those ratios"),
	row("busy-times", "CPU, relative to ProfileStore without replication"),
	row("busy-garbage", "Garbage, KB a second"),
	row("busy-edit", "CPU with `edit` for each coin, relative to ProfileStore"),
];

interface Figures {
	/** Seconds of CPU a second. */
	readonly cpu: number;
	readonly garbageKb: number;
	readonly longestSeconds: number;
}

/** A module of games, as one server has loaded it. */
interface Games {
	readonly games: Record<string, BusyGame>;
	/** Where their remotes are. */
	readonly storage: Instance;
}

/** What to measure, and with what. */
interface Setting {
	readonly boot: Boot;
	readonly cpuClock: CpuClock;
	readonly library: Library;
	/** A module of this folder, and one of its games. */
	readonly played: readonly [module: string, name: string];
	readonly windows: number;
}

function watch({ world, runner }: Server): Figures {
	const [began, allocated] = [runner.cpuSeconds, runner.allocatedKb];
	let longestSeconds = 0;
	for (let frame = 0; frame < WINDOW_SECONDS * FRAMES; frame++) {
		const before = runner.cpuSeconds;
		world.wait(1 / FRAMES);
		longestSeconds = math.max(longestSeconds, runner.cpuSeconds - before);
	}
	const [cpu, garbageKb] = [runner.cpuSeconds - began, runner.allocatedKb - allocated];
	return { cpu: cpu / WINDOW_SECONDS, garbageKb: garbageKb / WINDOW_SECONDS, longestSeconds };
}

/** Throws unless the game has done the work that is compared: coins in the player list, and ten events a second for a client. */
function checkShown({ world, platform }: Server, storage: Instance, { name }: Library): void {
	const remote = storage.FindFirstChildOfClass("RemoteEvent") as unknown as { Sent: Array<defined> };
	const before = remote.Sent.size();
	const stats = (platform.players as Players)
		.GetPlayers()
		.map((player) => player.FindFirstChild("leaderstats")!.FindFirstChild("Coins") as NumberValue);
	const coins = stats.map((stat) => stat.Value);
	world.wait(1);
	assert(remote.Sent.size() - before >= 9 * PLAYERS, `the clients of ${name} hear too little`);
	assert(
		stats.every((stat, at) => stat.Value >= coins[at] + 90),
		`the player list of ${name} lags`,
	);
}

function measure({ boot, cpuClock, library, played, windows }: Setting, workload: BusyWorkload): Figures {
	const record = firstRecord(library.open, workloads[workload]);
	const seen = new Array<Figures>();
	simulate({ cpuClock, profile: "live", switches: { frames: true }, connect: runningClock }, (world) => {
		const server = world.startServer();
		let playing = 0;
		let storage: Instance | undefined;
		server.run(() => {
			const loaded = boot(server, "bench", "busy", played[0]) as Games;
			storage = loaded.storage;
			loaded.games[played[1]]((player, purse) => {
				playing += 1;
				const random = world.random.fork(`player ${player.UserId}`);
				server.task.spawn(() => keepBusy(purse, workload, random, server.task.wait));
			});
		});
		for (let user = 1; user <= PLAYERS; user++) {
			world.store("PlayerData").set(`Player_${user}`, record);
			server.join(user);
			world.wait(JOIN_SECONDS / PLAYERS);
		}
		world.wait(windows > 1 ? WARM_SECONDS : JOIN_SECONDS);
		assert(playing === PLAYERS, `only ${playing} players of ${library.name} are in`);
		while (seen.size() < windows) seen.push(watch(server));
		if (played[1] !== "bare") checkShown(server, storage!, library);
	});
	const all = (name: keyof Figures): Array<number> => seen.map((figures) => figures[name]);
	const cpu = all("cpu").reduce((sum, each) => sum + each) / windows;
	return { cpu, garbageKb: median(all("garbageKb")), longestSeconds: median(all("longestSeconds")) };
}

/** Measures the README's game on a full server. `libraries` are Baton, its drop-in, ProfileStore and Lapis. */
export function measureBusy(
	libraries: ReadonlyArray<Library>,
	boot: Boot,
	cpuClock: CpuClock,
	emit: (cell: Cell) => void,
): void {
	const [own, dropIn, profileStore, lapis] = libraries;
	const texts = new Map<string, Map<string, Array<string>>>();
	const note = (row: string, { name }: Library, text: string): void => {
		const cells = texts.get(name) ?? new Map<string, Array<string>>();
		texts.set(name, cells.set(row, [...(cells.get(row) ?? []), text]));
	};
	for (const workload of WORKLOADS) {
		const run = (library: Library, played: Setting["played"], windows = WINDOWS): Figures =>
			measure({ boot, cpuClock, library, played, windows }, workload);
		const [ours, theirs, bare] = [new Array<Figures>(), new Array<Figures>(), new Array<Figures>()];
		const scanned = new Array<Figures>();
		while (ours.size() < ROUNDS) {
			scanned.push(run(dropIn, ["dropInGame", "scanning"]));
			theirs.push(run(profileStore, ["peerGames", "ProfileStore"]));
			ours.push(run(own, ["batonGame", "increment"]));
			bare.push(run(profileStore, ["peerGames", "bare"]));
		}
		// A game that has run once is compared with each round.
		const ratios = (runs: Array<Figures>, units: Array<Figures>): Array<number> =>
			units.map((unit, round) => runs[round % runs.size()].cpu / unit.cpu);
		const times = (runs: Array<Figures>, units: Array<Figures>): string =>
			"%.1f".format(median(ratios(runs, units)));
		const all: Array<[Library, Array<Figures>]> = [
			[own, ours],
			[dropIn, scanned],
			[profileStore, theirs],
			[lapis, [run(lapis, ["peerGames", "Lapis"], 1)]],
		];
		for (const [library, runs] of all) {
			const middle = (name: keyof Figures): number => median(runs.map((figures) => figures[name]));
			const equal = ratios(runs, theirs);
			note("busy-cpu", library, "%.1f".format(middle("cpu") * 100));
			note("busy-equal", library, times(runs, theirs));
			note("busy-range", library, "%.1f to %.1f".format(math.min(...equal), math.max(...equal)));
			note("busy-times", library, times(runs, bare));
			note("busy-garbage", library, "%.0f".format(middle("garbageKb")));
			note("busy-frame", library, "%.1f".format(middle("longestSeconds") * 1000));
		}
		note("busy-edit", own, times([run(own, ["batonGame", "edit"], 1)], theirs));
	}
	for (const { name: library } of libraries)
		for (const { id } of busyRows)
			emit({ row: id, library, text: texts.get(library)!.get(id)?.join(" / ") ?? "no edit" });
}
