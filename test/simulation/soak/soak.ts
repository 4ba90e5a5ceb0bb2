import { Boot } from "../../../bench/peers/openPeer";
import { SERVICE_NAMES } from "../../../kit/cloud/latency";
import { World } from "../../../kit/cloud/world";
import { RecordServer } from "../../specs/backend/recordServer";
import { Crowd } from "./crowd";
import { RECORDS_URL, Setup } from "./game";
import { Troubles } from "./troubles";
import { Venue } from "./venue";

/** Keep this equal to `Plan` in `tools/soak/plans.ts`. */
interface Plan extends Setup {
	readonly seed: number;
	readonly rounds: number;
	readonly seats: number;
	/** How long all seats are taken in each round. */
	readonly busySeconds: number;
	readonly visitSeconds: number;
}

type Counts = Map<string, number>;

/** What only the host can do. */
interface Host {
	/** Boots the server under test, with a build of Baton whose tables the host can count. */
	readonly bootTracked: Boot;
	readonly boot: Boot;
	/** Called when the server is at rest and garbage has been collected, with the counts that the game has taken. */
	readonly onRest: (counts: { readonly ended: number; readonly requests: Counts }) => void;
}

/** Covers the requests that are still under way when the last visitor leaves. */
const SETTLE_SECONDS = 120;
/** The time in which the server must finish what a round has left to do. */
const DRAIN_SECONDS = 1200;
/** Requests are counted for this long. It exceeds the interval of every periodic job. */
const QUIET_SECONDS = 600;
/** How many players leave at once in the end. They are more than Baton may remember. */
const LAST_PLAYERS = 40;

/**
 * One server's life, in rounds. A round fills the server while troubles come, and ends with a rest, in which the host
 * counts. One player always stays, because a popular server is never empty, and an empty one might clean up more. Every
 * round ends with the same rush of new players, so that the sessions that Baton remembers have the same size.
 */
export class Soak {
	private readonly world: World;
	private readonly records = new RecordServer();

	public constructor(
		private readonly plan: Plan,
		private readonly host: Host,
	) {
		this.world = new World({
			seed: plan.seed,
			profile: "near",
			maxSeconds: 2 * (plan.rounds + 1) * (plan.busySeconds + DRAIN_SECONDS + QUIET_SECONDS),
		});
		this.world.services.web.serve(RECORDS_URL, this.records.handle);
	}

	/** Plays all rounds, and then empties the server. Returns a `Life` of `tools/soak/report.ts`, without its heap. */
	public play(): object {
		const { world, plan, host } = this;
		let outcome!: object;
		world.run(() => {
			const random = world.random.fork("soak");
			const venue = new Venue(world, host.bootTracked, plan);
			const crowd = new Crowd(world, random, venue);
			const troubles = new Troubles(world, random, venue, crowd, () => new Venue(world, host.boot, plan));
			// Some periodic jobs start only with the first load.
			venue.server.leave(crowd.admit(crowd.newUser())!);
			const first = this.quietRequests(venue, SETTLE_SECONDS);
			let resident = crowd.admit(crowd.newUser())!;
			for (const _ of $range(1, plan.rounds)) {
				const ended = this.playBusy(venue, crowd, troubles, resident);
				const successor = crowd.admit(crowd.newUser())!;
				venue.server.leave(resident);
				resident = successor;
				troubles.rush();
				const requests = this.quietRequests(venue, DRAIN_SECONDS);
				host.onRest({ ended: math.max(ended, venue.endedProfiles()), requests });
			}
			for (const _ of $range(1, LAST_PLAYERS)) crowd.admit(crowd.newUser());
			for (const player of venue.server.players()) venue.server.leave(player);
			const last = this.quietRequests(venue, SETTLE_SECONDS);
			outcome = { tally: crowd.tally, first, last, ended: venue.endedProfiles(), seconds: world.now() };
		});
		return outcome;
	}

	/** Returns how many ended profiles are reachable afterwards, while the resident, who has traded, is still there. */
	private playBusy(venue: Venue, crowd: Crowd, troubles: Troubles, resident: Player): number {
		const { world, plan } = this;
		const all = troubles.all(plan);
		const startedAt = world.now();
		crowd.fill(plan.seats, plan.busySeconds, plan.visitSeconds);
		crowd.start(() => crowd.play(resident, plan.busySeconds, plan.visitSeconds));
		all.forEach((trouble, index) => {
			world.wait(startedAt + ((index + 0.3) * plan.busySeconds) / all.size() - world.now());
			trouble();
			this.forgetPast(venue);
		});
		crowd.waitUntilGone();
		world.wait(SETTLE_SECONDS);
		this.forgetPast(venue);
		return venue.endedProfiles();
	}

	/** Waits for `seconds`, and then counts the server's requests to each service, per minute. */
	private quietRequests(venue: Venue, seconds: number): Counts {
		const { world } = this;
		world.wait(seconds);
		this.forgetPast(venue);
		world.wait(QUIET_SECONDS);
		const perMinute = (count: number): number => (count * 60) / QUIET_SECONDS;
		return new Map(SERVICE_NAMES.map((service) => [service, perMinute(world.trace.count({ service }))]));
	}

	/** Drops the emulator's history. A kick holds its player, and so whatever the game has attached to that player. */
	private forgetPast({ server }: Venue): void {
		this.world.forgetPast();
		this.records.requests.clear();
		server.kicks.clear();
		server.warnings.clear();
		server.dataStores.budgetsTold.clear();
	}
}
