import { simulate } from "../kit/cloud/simulate";
import { World } from "../kit/cloud/world";
import { Arrival, Host, inGame } from "../scenarios/cases/host";
import { Cell, Row } from "./cell";
import { spreadOf } from "./crashes";
import { Library } from "./library";

// The steps that Geode's author has timed on Roblox's servers (qvyra/geode, docs/benchmarks.md), on the emulated cloud.

const TITLES = {
	loadNew: "Load of a new profile",
	load: "Load of a stored profile",
	save: "Save",
	release: "Release",
	hopReleased: "Server hop, lock released first",
	hopKept: "Server hop, lock still held",
	throttled: "Load behind a full request queue",
};

export type Step = keyof typeof TITLES;
/** Median seconds of each step. */
export type Times = Readonly<Record<Step, number>>;

export const STEPS: ReadonlyArray<Step> = ["loadNew", "load", "save", "release", "hopReleased", "hopKept", "throttled"];

/** The published medians; for the last step, the middle of the published range. */
export const ON_ROBLOX: Readonly<Record<string, Times>> = {
	ProfileStore: {
		loadNew: 0.28,
		load: 0.27,
		save: 0.23,
		release: 0.25,
		hopReleased: 5.52,
		hopKept: 5.6,
		throttled: 31.2,
	},
	ProfileService: {
		loadNew: 0.3,
		load: 0.27,
		save: 0.23,
		release: 0.27,
		hopReleased: 7.25,
		hopKept: 21.35,
		throttled: 31.4,
	},
};

/** The most that Baton's median hop may take, in seconds. */
export const HOP_GOALS: Readonly<Record<string, number>> = {
	Baton: 0.75,
	"Baton.ProfileStore": 1,
	"Baton.ProfileService": 1,
};

export const replayRows: ReadonlyArray<Row> = STEPS.map((step) => ({ id: step, part: "replay", title: TITLES[step] }));

const SAMPLES = 51;
/** Longer than Roblox's cache, and than ProfileService's pause between writes. */
const APART_SECONDS = 8;
/** A holder that releases by itself does so within this time of the other server's load. */
const RELEASE_SECONDS = 0.3;
/** So many more updates are sent than the budget allows. The queue holds 30. */
const OVER_BUDGET = 40;

/** Seconds from `begin` until the write that it causes is answered. */
function timeWrite({ server, store, keyOf }: Host, user: number, begin: () => void): number {
	const { world } = server;
	const since = world.now();
	const answeredAt = (): number | undefined =>
		world.trace.select({ server, store, key: keyOf(user), wrote: true, since })[0]?.answeredAt;
	begin();
	world.waitUntil(() => answeredAt() !== undefined);
	return answeredAt()! - since;
}

function playOneServer(host: Host, user: number, note: (step: Step, seconds: number) => void): void {
	const { server } = host;
	const { world } = server;
	for (const step of ["loadNew", "load"] as const) {
		let arrival!: Arrival;
		note(
			step,
			timeWrite(host, user, () => (arrival = host.join(user))),
		);
		const session = inGame(arrival);
		world.wait(APART_SECONDS);
		session.earn(1);
		note("save", timeWrite(host, user, session.save));
		world.wait(APART_SECONDS);
		session.earn(1);
		note(
			"release",
			timeWrite(host, user, () => server.leave(arrival.player)),
		);
		world.wait(APART_SECONDS);
	}
}

function timeHop(holder: Host, other: Host, user: number, releases: boolean): number {
	const { world } = holder.server;
	const before = holder.join(user);
	const session = inGame(before);
	session.earn(1);
	session.save();
	world.wait(APART_SECONDS);
	session.earn(1);
	const since = world.now();
	if (releases) world.after(world.random.between(0, RELEASE_SECONDS), () => holder.server.leave(before.player));
	const arrival = other.join(user);
	if (inGame(arrival).coins() !== 2) error("the hop has lost the holder's last change");
	other.server.leave(arrival.player);
	world.wait(APART_SECONDS);
	return arrival.at - since;
}

/** Uses up a server's request budget with updates that cancel, and fills its queue. Does not yield. */
export function fillQueue({ server }: Pick<Host, "server">): void {
	const store = server.platform.dataStores.GetDataStore("Flood");
	for (const index of $range(1, server.dataStores.GetRequestBudgetForRequestType("StandardRead") + OVER_BUDGET)) {
		server.spawn(() => pcall(() => store.UpdateAsync(`Key_${index}`, () => $tuple(undefined))));
	}
}

function timeThrottledLoad(world: World, library: Library): number {
	const host = library.open(world);
	// The measured servers had no players, who would refill the budget faster.
	for (const kind of ["StandardRead", "StandardWrite"])
		host.server.dataStores.SetRateLimitForRequestType(kind, 60, 0);
	world.wait(APART_SECONDS);
	fillQueue(host);
	const since = world.now();
	const arrival = host.join(1);
	inGame(arrival);
	return arrival.at - since;
}

/** Plays all steps with one library, at the speed `near`. Throws if a player is kicked, or a hop loses a change. */
export function replay(library: Library, seed: number): Times {
	const samples = new Map(STEPS.map((step) => [step, new Array<number>()]));
	const note = (step: Step, seconds: number): number => samples.get(step)!.push(seconds);
	simulate({ seed, profile: "near" }, (world) => {
		const [host, other] = [library.open(world), library.open(world)];
		world.wait(APART_SECONDS);
		for (const user of $range(1, SAMPLES)) {
			playOneServer(host, user, note);
			note("hopReleased", timeHop(host, other, SAMPLES + user, true));
			note("hopKept", timeHop(host, other, 2 * SAMPLES + user, false));
			world.forgetPast();
		}
		note("throttled", timeThrottledLoad(world, library));
	});
	const times: Partial<Writable<Times>> = {};
	for (const [step, seconds] of samples) times[step] = spreadOf(seconds).median;
	return times as Times;
}

/** Plays all rows with one library. Throws if Baton's hop misses its goal. */
export function measureReplay(library: Library, seed: number, emit: (cell: Cell) => void): void {
	const { name } = library;
	const times = replay(library, seed);
	const hop = math.max(times.hopReleased, times.hopKept);
	if (hop > (HOP_GOALS[name] ?? math.huge))
		error(`a hop with ${name} takes ${hop} s, the goal is ${HOP_GOALS[name]} s`);
	for (const step of STEPS) {
		emit({ row: step, library: name, profile: "near", seconds: times[step], onRoblox: ON_ROBLOX[name]?.[step] });
	}
}
