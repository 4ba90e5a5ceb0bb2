import { fillMemory, slowDown } from "../../../bench/strain";
import { ServiceName } from "../../../kit/cloud/latency";
import { SeededRandom } from "../../../kit/cloud/random";
import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { DataDriver } from "../../../src/driver/dataDriver";
import { editing } from "../../../src/editing/editing";
import { Profile } from "../../../src/session/profile";
import { trade } from "../../../src/transaction/trade";
import { CommitSpan } from "../judge/commitSpans";
import { describe } from "../judge/edit";
import { Judge, SESSION } from "../judge/judge";
import { FAILING, warnsOf } from "../judge/warnings";
import { awaitRecovery } from "../common/recoveryBound";
import { SCENARIOS } from "./scenarios";
import { Findings, SideReport } from "../common/sideGame";
import { drawWorld } from "../common/platforms";

interface Plot {
	/** The time of its owner's last edit. */
	readonly at: number;
	readonly building: string;
	/** The rounds that its owner has played. */
	readonly rounds: ReadonlyArray<number>;
}

/** The condition of the services, and the server's load. A delay of 0 seconds means that a service is not late. */
export interface Strain {
	readonly memorySeconds: number;
	readonly storeSeconds: number;
	readonly stage: "arrive" | "respond";
	/** The share of MemoryStore calls that are late, and the share that are throttled. */
	readonly lateShare: number;
	readonly throttledShare: number;
	readonly isFull: boolean;
	readonly players: number;
	/** How many bytes each player keeps changing. */
	readonly bytes: number;
	/** Whether the players rejoin on a server that starts after the crash. */
	readonly isFresh: boolean;
	/** The service whose calls all fail. A DataStore outage ends at the crash, since nobody can join during it. */
	readonly outage?: ServiceName;
	/** Whether two of the players keep trading. */
	readonly trades?: boolean;
	/** By default, one more player changes servers before the crash, without leaving the old server. */
	readonly hop?: "none";
}

/** The guarantees for the players of a strained server, in seconds. */
export interface Bounds {
	/** The most progress that the crash may lose. */
	readonly lossSeconds: number;
	/** The longest wait for a profile, after a hop or the crash. */
	readonly joinSeconds: number;
	/** If set, the server must warn that its log is failing within this time from the start of the strain. */
	readonly warnSeconds?: number;
}

const PLOTS = "Plots";
const REJOIN_SECONDS = 3;
const PLAY_SECONDS = 0.5;
const TRADE_PAUSE_SECONDS = 3;

/** A server with an attached driver, whose players rejoin until their profiles load. */
class Place {
	public readonly server: Server;
	public readonly profiles = new Map<number, Profile<Plot>>();
	/** For each user, the time of the last round in the loaded data. */
	public readonly arrivals = new Map<number, number>();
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
				this.arrivals.set(user, loaded.value.data.at);
				return;
			}
			world.after(REJOIN_SECONDS, () => {
				server.leave(player);
				this.admit(user);
			});
		});
	}

	/** Swaps the buildings of users 1 and 2 in a trade. Call it on this server. Yields. */
	public swap(): void {
		const { commits } = this.edits;
		const [a, b] = [this.profiles.get(1)!, this.profiles.get(2)!];
		let span: CommitSpan | undefined;
		const result = trade(
			a,
			b,
			editing((mine, yours) => {
				span ??= commits.begin(this.server, [a.key, b.key]);
				[mine.building, yours.building] = [yours.building, mine.building];
			}),
		);
		commits.answered(span, result);
	}

	public told(start: string): boolean {
		return this.metrics.some((each) => each.sub(1, start.size()) === start);
	}
}

function drawHealthy(random: SeededRandom): Strain {
	return {
		memorySeconds: 0,
		storeSeconds: 0,
		stage: random.chance(0.5) ? "arrive" : "respond",
		lateShare: random.chance(0.5) ? 1 : random.between(0.1, 0.9),
		throttledShare: 0,
		isFull: false,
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
	if (strain.outage !== undefined) world.faults.add({ service: strain.outage, effect: "failBefore" });
}

/** Plays under a strain: one player changes servers, and then the first server crashes. Yields. */
function playStrain(findings: Findings, strain: Strain, bounds: Bounds, playSeconds: number): void {
	const { world } = findings;
	const edits = new Judge(world, { stores: [PLOTS], idsOf: ({ rounds }: Plot) => rounds }, findings);
	const [busy, other] = [new Place(world, edits), new Place(world, edits)];
	const users = new Array<number>(strain.players, 0).map((_, index) => index + 1);
	const hopper = strain.players + 1;
	const everybody = strain.hop === "none" ? users : [...users, hopper];
	for (const user of everybody) busy.admit(user);
	world.waitUntil(() => busy.profiles.size() === everybody.size());
	const terms = { ...SESSION, bytes: strain.bytes * everybody.size() };
	const played = new Map<number, number>();
	busy.server.spawn(() => {
		for (let round = 0; ; round++) {
			const plot = { at: world.now(), building: string.rep(string.char(97 + (round % 26)), strain.bytes) };
			for (const [user, profile] of busy.profiles) {
				if (!profile.active) continue;
				profile.update(({ rounds }) => ({ ...plot, rounds: [...rounds, round] })).unwrap();
				edits.made(busy.server, profile.key, round, terms);
				played.set(user, plot.at);
			}
			busy.server.task.wait(PLAY_SECONDS);
		}
	});
	busy.server.spawn(() => {
		while (strain.trades === true) {
			busy.server.task.wait(TRADE_PAUSE_SECONDS);
			busy.swap();
		}
	});
	const join = (place: Place, joiners: ReadonlyArray<number>): void => {
		const areIn = (): boolean => joiners.every((user) => place.arrivals.has(user));
		for (const user of joiners) place.admit(user);
		awaitRecovery(world, areIn, bounds.joinSeconds);
		assert(areIn(), `a join on ${place.server.name} waits over ${bounds.joinSeconds} s`);
	};
	world.wait(4);
	begin(world, strain);
	if (bounds.warnSeconds !== undefined) {
		world.wait(bounds.warnSeconds);
		assert(warnsOf(busy.server, 0, FAILING), `no warning within ${bounds.warnSeconds} s`);
	}
	world.wait(playSeconds);
	if (strain.hop !== "none") {
		join(other, [hopper]);
		assert(other.arrivals.get(hopper) === played.get(hopper), "a hop has lost progress");
		assert(!other.told("lock.taken stopped") && !other.told("lock.taken stale"), "a living server has lost a lock");
	}

	const crashedAt = world.now();
	busy.server.crash();
	if (strain.outage === "DataStore") world.faults.clear();
	const taker = strain.isFresh ? new Place(world, edits) : other;
	join(taker, users);
	edits.finish();
	// The loss counts from the first round that was not recovered.
	const lost = crashedAt - PLAY_SECONDS - math.min(...users.map((user) => taker.arrivals.get(user)!));
	assert(lost <= bounds.lossSeconds, `${lost} s of progress are lost, and ${bounds.lossSeconds} s are allowed`);
	// A crash at any other moment must also have stayed within the bound.
	const late = edits.trail.edits.find(
		({ at, landed }) => math.min(landed?.sentAt ?? crashedAt, crashedAt) - at > bounds.lossSeconds,
	);
	if (late !== undefined) findings.broken(late.key, `${describe(late)} is in no write for ${bounds.lossSeconds} s`);
}

/** Like {@link playStrain}, in a spec's world. Throws if a rule is broken. Yields. */
export function playUnderStrain(world: World, strain: Strain, bounds: Bounds, playSeconds: number): void {
	const findings = new Findings(world);
	playStrain(findings, strain, bounds, playSeconds);
	assert(findings.problems.isEmpty(), findings.problems.join("\n"));
}

/** Plays one of the named scenarios, and checks its bounds. */
export function playStrained(seed: number): SideReport {
	const random = new SeededRandom(seed).fork("strained");
	const scenario = SCENARIOS[random.integer(0, SCENARIOS.size() - 1)];
	const strain = { ...drawHealthy(random), ...scenario.draw(random) };
	// The bounds assume one slow call per write, and `older` takes up to three.
	const world = drawWorld({ seed, profile: "live", maxSeconds: 2000, switches: { updateBase: "newest" } });
	const drawn = [...(strain as object as Map<string, unknown>)].map(([name, value]) => `${name} ${value}`).sort();
	const findings = new Findings(world);
	findings.count(`scenario: ${scenario.name}`);
	return findings.play(`seed ${seed}, strained: ${scenario.name} (${drawn.join(", ")})`, () =>
		playStrain(findings, strain, scenario, random.between(0, scenario.playSeconds ?? 20)),
	);
}
