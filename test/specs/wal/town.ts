import { DriverOptions } from "../../../src/driver/options";
import { Profile } from "../../../src/session/profile";
import { Generation, TAILS_NAME } from "../../../src/wal/generation";
import { Fault, FaultHandle } from "../../../kit/cloud/faults";
import { simulate } from "../../../kit/cloud/simulate";
import { World, WorldOptions } from "../../../kit/cloud/world";
import { Game, SETTLE_SECONDS } from "../game";
import { awaitBeat } from "../handoff/servers";

export interface Plot {
	readonly coins: number;
	readonly building?: string;
}

/** A number of players for which saving all of them costs more than a write of the spill log. */
export const CROWD = 60;

/** An attached server whose players build. */
export class Town extends Game<Plot> {
	public readonly profiles: Array<Profile<Plot>>;
	/** The causes of the metric `tails.uncovered`. */
	public readonly gaps: Array<string>;

	public constructor(world: World, players = 0, driver?: Partial<DriverOptions<Plot>>) {
		const gaps = new Array<string>();
		const onMetric: DriverOptions<Plot>["onMetric"] = (name, _, { cause }) => {
			if (name === "tails.uncovered") gaps.push(cause);
		};
		super(world, { driver: { onMetric, ...driver } });
		this.gaps = gaps;
		this.attach();
		const comings = new Array<number>(players, 0).map((_, seat) => this.coming(seat + 1));
		this.profiles = comings.map((coming) => coming.wait().profile ?? error(tostring(coming.wait().cause)));
	}

	/**
	 * Gives each player `coins` and a new building of `bytes` bytes, in one frame. With 0 bytes, it adds no building.
	 */
	public build(coins: number, bytes = 1100, profiles = this.profiles): void {
		const building = bytes > 0 ? string.rep(string.char(97 + (coins % 26)), bytes) : undefined;
		this.run(() => profiles.forEach((profile) => profile.update(() => ({ coins, building })).unwrap()));
	}

	/** Yields until the log write after the next heartbeat has returned. */
	public beat(): void {
		awaitBeat(this.server);
		this.world.wait(1.5);
	}

	public entry(): Generation | undefined {
		return this.world.services.memory.memory.inspect(TAILS_NAME, this.server.jobId)?.value as
			Generation | undefined;
	}

	public spill(): Generation | undefined {
		return this.world.store(TAILS_NAME).get<Generation>(this.server.jobId);
	}

	/** Adds a fault to this server's calls for any spill log. */
	public spillFault(fault: Omit<Fault, "service">): FaultHandle {
		return this.fault({ store: TAILS_NAME, op: "UpdateAsync", ...fault });
	}

	/** Returns the different sums of coins that its players have, as in `4 9`. */
	public wealth(): string {
		return [...new Set(this.profiles.map(({ data }) => data.coins))].sort((a, b) => a < b).join(" ");
	}

	/** Crashes the server, and joins all its players on a new one. */
	public crashed(driver?: Partial<DriverOptions<Plot>>): Town {
		this.server.crash();
		return new Town(this.world, this.profiles.size(), driver);
	}
}

/** Runs `body` with a server of `players` players, right after one of its log writes. */
export function withTown(players: number, body: (town: Town, world: World) => void, options: WorldOptions = {}): void {
	simulate(options, (world) => {
		const town = new Town(world, players);
		world.wait(SETTLE_SECONDS);
		town.beat();
		body(town, world);
	});
}

/** Like {@link withTown}, with a crowd whose last log write, with 5 coins each, went to the spill log. */
export function withSpill(body: (town: Town, world: World) => void, options?: WorldOptions): void {
	const spilled = (town: Town, world: World) => {
		town.build(5);
		town.beat();
		assert(!town.spill()!.T.isEmpty() && town.coins() === 0, "the generation is not in the spill alone");
		body(town, world);
	};
	withTown(CROWD, spilled, options);
}
