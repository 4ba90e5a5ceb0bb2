import { Boot } from "../../../bench/peers/openPeer";
import { Fault, FaultHandle } from "../../../kit/cloud/faults";
import { SeededRandom } from "../../../kit/cloud/random";
import { World } from "../../../kit/cloud/world";
import { DAY_SECONDS } from "../../../src/util/timing";
import { released } from "../../specs/releases/builds";
import { drawWorld, FOR_ORIGINALS } from "../common/platforms";
import { awaitRecovery, REJOIN_SECONDS } from "../common/recoveryBound";
import { Findings } from "../common/sideGame";
import { SeedReport } from "../runSeed";
import { keyOf, LifeData, USERS } from "./api";
import { Deployment, drawDeployment, Origin, pick } from "./deployments";
import { GameServer, startGameServer } from "./gameServer";
import { Ledger } from "./ledger";
import { Operator } from "./operator";
import { Players } from "./players";

/** The rare states that a long search has to reach. */
export const RARE_STATES = [
	"a load on the last release",
	"a receipt that moves on to a driver",
	"a message that waits again",
	"a waiting message that the restored data includes",
	"an undo",
	"an erasure",
	"an import",
	"a restore that rolls data back",
	"a logged edit that another server has stored",
	"a send that is repeated after its delivery",
	"a gift that receiveShared takes",
	"a logged edit that a Steal has stored",
];

const STEPS = 16;
/** The seconds between two deployments if no server is left. They lie on both sides of each expiry that Baton has. */
const GAPS = [
	10,
	25,
	25,
	200,
	1200,
	1200,
	3 * 3600,
	3 * 3600,
	...[2, 2, 8, 31, 46, 400].map((days) => days * DAY_SECONDS),
];
/** The length of the last visits: enough for a waiting transaction's timeout of 60 s, and two saves by ProfileService. */
const LAST_VISIT_SECONDS = 100;

/** Four players and their operators, through several deployments of one game. */
class Life {
	private readonly world: World;
	private readonly players: Players;
	private readonly operator: Operator;
	private servers = new Array<GameServer>();

	public constructor(
		private readonly findings: Findings,
		private readonly ledger: Ledger,
		private readonly boot: Boot,
		private readonly random: SeededRandom,
		private readonly isCalm: boolean,
	) {
		this.world = findings.world;
		this.players = new Players(findings, ledger, random.fork("players"));
		this.operator = new Operator(this.world, ledger, this.players, random.fork("operator"));
	}

	public play(origin: Origin): void {
		const { random, world } = this;
		const hasOperator = random.chance(0.65);
		let deployment: Deployment | undefined;
		for (const number of $range(1, random.integer(3, 7))) {
			world.trace.note("game", `deployment ${number} begins`);
			deployment = drawDeployment(random, origin, deployment);
			this.playDeployment(deployment, hasOperator);
			world.wait(this.running().isEmpty() ? pick(random, GAPS) : pick(random, [2, 22, 90]));
		}
		for (const each of this.running()) this.stop(each, random.chance(0.5));
		world.trace.note("game", "the last visits begin");
		this.finish(deployment!);
	}

	private running(): Array<GameServer> {
		this.servers = this.servers.filter(({ server }) => server.alive);
		return this.servers;
	}

	private start(deployment: Deployment): GameServer {
		const started = startGameServer(this.world, this.boot, deployment);
		this.ledger.deployments.set(started.server.name, deployment);
		this.servers.push(started);
		return started;
	}

	private stop({ server }: GameServer, crashes: boolean): void {
		if (crashes && !this.isCalm) server.crash();
		else server.shutdown();
	}

	private playDeployment(deployment: Deployment, hasOperator: boolean): void {
		const { random, world, players, operator } = this;
		// The original libraries cannot read migrated data, so the manual says to close their servers first.
		for (const each of this.running())
			if (deployment.version > 0 && each.deployment.kind === "original") this.stop(each, random.chance(0.5));
		const newest = this.start(deployment);
		if (random.chance(0.2)) this.start(deployment);
		const anyServer = (): GameServer =>
			newest.server.alive && random.chance(0.6) ? newest : pick(random, this.running());
		if (hasOperator && random.chance(0.5)) operator.compensate(newest);
		if (hasOperator && random.chance(0.5)) operator.intervene(newest);
		for (const user of USERS) if (random.chance(0.65)) players.join(user, anyServer());
		world.wait(pick(random, [2, 6, 16, 16, 50]));
		const faults = this.drawFaults().map((fault): [Fault, FaultHandle] => [fault, world.faults.add(fault)]);
		for (const _ of $range(1, STEPS)) {
			if (this.running().isEmpty()) break;
			if (hasOperator && random.chance(0.04)) operator.intervene(anyServer());
			else players.act(anyServer());
			world.wait(pick(random, [0.1, 0.5, 1, 2]));
		}
		for (const each of this.running()) if (random.chance(0.75)) this.retire(each);
		for (const [{ service, effect }, handle] of faults) {
			this.findings.count(`fault ${service} ${effect}`, handle.hits);
			handle.remove();
		}
		if (hasOperator && random.chance(0.3)) operator.intervene(newest);
		if (hasOperator && random.chance(0.6)) operator.compensate(newest);
		operator.noteMoment();
	}

	/** Ends a server. Before a crash, it may run on without saves, so that only its log has the last changes. */
	private retire(at: GameServer): void {
		const { random, world } = this;
		const crashes = random.chance(0.55);
		if (crashes && !this.isCalm && at.server.alive && random.chance(0.75)) {
			if (random.chance(0.75)) at.server.partition("DataStore");
			for (const _ of $range(1, 10)) if (at.server.alive) this.players.act(at);
			world.wait(random.between(1, 15));
		}
		this.stop(at, crashes);
	}

	private drawFaults(): Array<Fault> {
		const { random } = this;
		const faults = new Array<Fault>();
		if (this.isCalm) return faults;
		const isStormy = random.chance(0.35);
		for (const { server, deployment } of this.running()) {
			// The original libraries repeat a write whose response is lost. That dupe would not be Baton's fault.
			const effects =
				deployment.kind === "original"
					? (["failBefore"] as const)
					: (["failBefore", "loseAnswer", "landLate"] as const);
			if (isStormy)
				for (const effect of effects)
					faults.push({ service: "DataStore", server, effect, chance: 0.08, seconds: pick(random, [2, 20]) });
			if (!random.chance(0.35)) continue;
			const effect = pick(random, ["crashBefore", "crashAfter"] as const);
			faults.push({ service: "DataStore", server, effect, durableOnly: true, nth: random.integer(2, 22) });
		}
		if (!isStormy || !random.chance(0.5)) return faults;
		const from = this.world.now() + random.between(0, 10);
		const outage = pick<Fault>(random, [
			{ service: "DataStore", effect: "failBefore" },
			{ service: "MemoryStore", effect: "failBefore" },
			{ service: "Messaging", op: "Deliver", effect: "drop" },
		]);
		return [...faults, { ...outage, from, until: from + 20 }];
	}

	/**
	 * Lets everybody visit the last deployment. A game without migrations or imports then visits each other API too, since each
	 * delivers only its own messages, and goes back to the original library.
	 */
	private finish(last: Deployment): void {
		const isShared = last.library !== undefined && last.version === 0 && last.imports !== true;
		// The originals cannot load a player whose trade was interrupted, until Baton has recovered it.
		const stops = last.kind !== "original" ? [last] : [];
		for (const kind of isShared ? (["dropIn", "driver", "original"] as const) : [])
			if (kind !== last.kind || kind === "original")
				stops.push({ kind, isLastRelease: false, library: last.library, version: 0, options: last.options });
		let data: ReadonlyMap<number, LifeData> | undefined;
		for (const deployment of stops) {
			data = this.visitAll(this.start(deployment));
			if (data === undefined) return;
		}
		this.ledger.finish(data!, isShared);
	}

	/** Returns each user's data at the end of a long visit, or undefined if one is locked out. */
	private visitAll(at: GameServer): ReadonlyMap<number, LifeData> | undefined {
		const { world, players } = this;
		const absent = (): Array<number> => USERS.filter((user) => players.visitOf(user)?.session === undefined);
		const deadline = world.now() + REJOIN_SECONDS;
		while (!absent().isEmpty() && world.now() < deadline) {
			for (const user of USERS) players.join(user, at);
			awaitRecovery(world, () => absent().isEmpty(), 20);
		}
		world.wait(at.deployment.kind === "original" ? 1 : LAST_VISIT_SECONDS);
		for (const user of absent()) this.findings.broken(keyOf(user), `is locked out of ${at.server.name}`);
		if (!absent().isEmpty()) return undefined;
		const data = new Map(USERS.map((user) => [user, players.visitOf(user)!.session!.data()]));
		at.server.shutdown();
		this.ledger.visited(at.deployment);
		return data;
	}
}

/**
 * Plays the life of a seed. The same seed plays the same life. Throws if the place lacks the last release.
 *
 * - A deployment is a driver, a drop-in or the original library. It may add a migration, import, or use `shareWith`,
 *   `receiveShared` or `Steal`. One in five that use Baton runs its last release. After a migration or import, a game
 *   stays on a driver.
 * - Four players edit, trade, send, buy and use an escrow. Receipts and sends are repeated under their ids. Servers
 *   shut down or crash, often after their saves have begun to fail.
 * - Operators send, restore, undo, overwrite and erase, with the admin CLI or on a server.
 */
export function playLife(seed: number, boot: Boot): SeedReport {
	released();
	const random = new SeededRandom(seed).fork("life");
	const library = random.chance(0.75) ? pick(random, ["ProfileStore", "ProfileService"] as const) : undefined;
	const origin = { library, imports: library !== undefined && random.chance(0.2) };
	const world = drawWorld({
		seed,
		profile: random.chance(0.5) ? "fast" : "live",
		maxSeconds: 3000 * DAY_SECONDS,
		switches: FOR_ORIGINALS,
	});
	// The originals throw these at each save of a key that was erased under them.
	for (const field of ["ActiveSession", "LastUpdate"])
		world.expectThreadErrors.push(`attempt to index nil with '${field}'`);
	const findings = new Findings(world);
	const ledger = new Ledger(findings);
	const isCalm = random.chance(0.15);
	const life = new Life(findings, ledger, boot, random, isCalm);
	const { failure, trace } = findings.play(`seed ${seed}, its life`, () => life.play(origin));
	let serverSeconds = 0;
	for (const { startedAt, endedAt = world.now() } of world.servers) serverSeconds += endedAt - startedAt;
	return {
		seed,
		mood: isCalm ? "calm" : "stormy",
		failure,
		violations: [],
		injections: [],
		serverSeconds,
		writes: ledger.writes,
		counts: [...findings.counts],
		trace,
	};
}
