import { fillMemory, slowDown } from "../../bench/strain";
import { SeededRandom } from "../../kit/cloud/random";
import { Server } from "../../kit/cloud/server";
import { World } from "../../kit/cloud/world";
import { DataDriver } from "../../src/driver/dataDriver";
import { Profile } from "../../src/session/profile";
import { EXCUSES } from "./judge/excuses";
import { Judge } from "./judge/judge";
import { Findings, SideReport } from "./sideGame";
import { drawWorld } from "./platforms";

interface Plot {
	/** When its owner last played. */
	readonly at: number;
	readonly building: string;
	/** The rounds that its owner has played. */
	readonly rounds: ReadonlyArray<number>;
}

/** How services are strained. Seconds are 0 where one is not late. */
export interface Strain {
	readonly memorySeconds: number;
	readonly storeSeconds: number;
	readonly stage: "arrive" | "respond";
	/** The shares of MemoryStore's calls that are late, and that are throttled. */
	readonly lateShare: number;
	readonly throttledShare: number;
	readonly isFull: boolean;
	readonly players: number;
	/** What each player keeps changing, in bytes. */
	readonly bytes: number;
	/** Whether the players come back to a server that starts after the crash. */
	readonly isFresh: boolean;
}

const PLOTS = "Plots";
const REJOIN_SECONDS = 3;
const PLAY_SECONDS = 0.5;
/** A server whose heartbeats have failed may have withdrawn its flags, so that its locks go by age. */
const AGE_SECONDS = 660;

/** An attached server, whose players rejoin until they are in. */
class Place {
	public readonly server: Server;
	public readonly profiles = new Map<number, Profile<Plot>>();
	/** When each player got in, and the time of play that it found. */
	public readonly arrivals = new Map<number, { readonly at: number; readonly found: number }>();
	public readonly metrics = new Array<string>();
	private readonly driver: DataDriver<Plot>;

	public constructor(
		private readonly world: World,
		private readonly edits: Judge,
	) {
		this.server = world.startServer();
		this.driver = this.server.run(() => {
			const driver = new DataDriver<Plot>({
				name: PLOTS,
				defaults: { at: 0, building: "", rounds: [] },
				platform: this.server.platform,
				onMetric: (name, _, { cause, verdict }) => this.metrics.push(`${name} ${cause ?? verdict}`),
			});
			driver.attach();
			return driver;
		});
	}

	public admit(user: number): void {
		const { world, server } = this;
		const [player, since] = [server.join(user), world.now()];
		server.spawn(() => {
			const loaded = this.driver.waitForProfile(player);
			if (loaded.success) {
				this.edits.loaded({ server, key: loaded.value.key, ids: loaded.value.data.rounds, since });
				this.profiles.set(user, loaded.value);
				this.arrivals.set(user, { at: world.now(), found: loaded.value.data.at });
				return;
			}
			world.after(REJOIN_SECONDS, () => {
				server.leave(player);
				this.admit(user);
			});
		});
	}

	public told(start: string): boolean {
		return this.metrics.some((each) => each.sub(1, start.size()) === start);
	}
}

function drawStrain(random: SeededRandom): Strain {
	const kind = random.integer(1, 5);
	return {
		memorySeconds: kind <= 2 ? random.between(0.5, 2) : 0,
		storeSeconds: kind === 2 || kind === 3 ? random.between(1, 4) : 0,
		stage: random.chance(0.5) ? "arrive" : "respond",
		lateShare: random.chance(0.5) ? 1 : random.between(0.1, 0.9),
		throttledShare: kind === 4 ? random.between(0.02, 0.3) : 0,
		isFull: kind === 5,
		players: random.integer(2, 5),
		bytes: random.chance(0.4) ? 4000 : 20,
		isFresh: random.chance(0.5),
	};
}

function begin(world: World, strain: Strain): void {
	const { memorySeconds, storeSeconds, stage, lateShare, throttledShare } = strain;
	if (memorySeconds > 0) slowDown(world, "MemoryStore", memorySeconds, stage, lateShare);
	if (storeSeconds > 0) slowDown(world, "DataStore", storeSeconds, stage);
	if (throttledShare > 0) world.faults.add({ service: "MemoryStore", effect: "throttle", chance: throttledShare });
	if (strain.isFull) fillMemory(world);
}

/** Under strain, one player changes servers, and then the first server crashes. Yields. */
export function playStrain(findings: Findings, strain: Strain, playSeconds: number): void {
	const { world } = findings;
	const edits = new Judge(world, { stores: [PLOTS], idsOf: ({ rounds }: Plot) => rounds }, findings);
	const [busy, other] = [new Place(world, edits), new Place(world, edits)];
	const users = new Array<number>(strain.players, 0).map((_, index) => index + 1);
	const hopper = strain.players + 1;
	for (const user of [...users, hopper]) busy.admit(user);
	world.waitUntil(() => busy.profiles.size() === hopper);
	const played = new Map<number, number>();
	busy.server.spawn(() => {
		for (let round = 0; ; round++) {
			const plot = { at: world.now(), building: string.rep(string.char(97 + (round % 26)), strain.bytes) };
			for (const [user, profile] of busy.profiles) {
				if (!profile.active) continue;
				profile.update(({ rounds }) => ({ ...plot, rounds: [...rounds, round] })).unwrap();
				edits.made(busy.server, profile.key, round);
				played.set(user, plot.at);
			}
			busy.server.task.wait(PLAY_SECONDS);
		}
	});
	world.wait(4);
	begin(world, strain);
	world.wait(playSeconds);
	const mostSeconds = strain.storeSeconds > 0 ? 60 : 30;
	other.admit(hopper);
	world.waitUntil(() => other.arrivals.has(hopper), mostSeconds);
	assert(other.arrivals.get(hopper)!.found === played.get(hopper), "a hop has lost play");
	assert(!other.told("lock.taken stopped") && !other.told("lock.taken stale"), "a living server has lost a lock");

	const crashedAt = world.now();
	busy.server.crash();
	const taker = strain.isFresh ? new Place(world, edits) : other;
	for (const user of users) taker.admit(user);
	// Only throttling makes heartbeats fail. A proof begins anew with each read that fails twice.
	const isThrottled = (): boolean =>
		strain.throttledShare > 0.1 || (strain.throttledShare > 0 && busy.told("tails.uncovered heartbeat"));
	const areIn = (): boolean => users.every((user) => taker.arrivals.has(user));
	const allowed = (): number => (isThrottled() ? AGE_SECONDS : mostSeconds);
	world.waitUntil(() => areIn() || world.now() - crashedAt > allowed(), math.huge);
	const waited = world.now() - crashedAt;
	if (!areIn()) edits.waited(taker.server, "everybody", allowed());
	else if (waited > mostSeconds) edits.allow(EXCUSES.throttled);
	edits.finish();
	if (!areIn()) return;

	const arrivals = users.map((user) => taker.arrivals.get(user)!);
	// Slow calls put the judge's deadlines off one by one. This bounds their sum.
	const oldest = math.min(...arrivals.map(({ found }) => found));
	const isWarned = busy.told("tails.uncovered");
	// A generation that fails for the first time has no warning.
	const retries = strain.throttledShare > 0 || strain.isFull ? 6 : 0;
	const mostLost = isWarned ? 75 : 4 + PLAY_SECONDS + 2 * strain.memorySeconds + 2 * strain.storeSeconds + retries;
	assert(crashedAt - oldest <= mostLost, `${crashedAt - oldest} s of play are lost`);
}

/** The same in a spec's world. Throws if a rule is broken. Returns the judge's counts. Yields. */
export function playUnderStrain(world: World, strain: Strain, playSeconds: number): ReadonlyMap<string, number> {
	const findings = new Findings(world);
	playStrain(findings, strain, playSeconds);
	assert(findings.problems.isEmpty(), findings.problems.join("\n"));
	return findings.counts;
}

/** Services are slow, throttled or full, but heartbeats land. */
export function playStrained(seed: number): SideReport {
	const random = new SeededRandom(seed).fork("strained");
	const strain = drawStrain(random);
	// Its bounds are for one slow call a write, and `older` takes three.
	const world = drawWorld({ seed, profile: "live", maxSeconds: 2000, switches: { updateBase: "newest" } });
	const drawn = [...(strain as object as Map<string, unknown>)].map(([name, value]) => `${name} ${value}`).sort();
	const findings = new Findings(world);
	return findings.play(`seed ${seed}, under strain (${drawn.join(", ")})`, () =>
		playStrain(findings, strain, random.between(0, 20)),
	);
}
