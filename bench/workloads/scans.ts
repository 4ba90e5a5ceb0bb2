import { Server } from "../../kit/cloud/server";
import { simulate } from "../../kit/cloud/simulate";
import { World } from "../../kit/cloud/world";
import { create } from "../../src/dropIn/profileStore";
import { StoreProfile } from "../../src/dropIn/storeTypes";
import { crashBeforeTails } from "../../scenarios/cases/crowd";
import { WorkloadName, workloads } from "../../scenarios/cases/workloads";
import { InPlaceWriter } from "../peers/inPlaceWriter";
import { ScanCost, withScanCost } from "../scanClock";
import { ScanFigures } from "./figures";
import { Goods, Holder, KINDS, noTotals } from "./transfers";

/** A server on the drop-in. Each player has a profile in a store for each workload. */
export interface ScannedServer {
	readonly players: number;
	readonly stores: ReadonlyArray<WorkloadName>;
	/** Whether its scan is to fit a frame. */
	readonly isOrdinary: boolean;
	/** `SCAN_FRAME_SECONDS`, if it is not the default. */
	readonly frameBudget?: number;
}

export const SCANNED_SERVERS: ReadonlyArray<ScannedServer> = [
	{ players: 50, stores: ["pets"], isOrdinary: true },
	{ players: 30, stores: ["pets", "rpg"], isOrdinary: true },
	{ players: 12, stores: ["tycoon"], isOrdinary: true },
	{ players: 50, stores: ["tycoon"], isOrdinary: false },
];

const JOIN_SECONDS = 3;
const PLAY_SECONDS = [12, 24] as const;

/** What transfers move, and when the player last played. */
interface Counters extends Goods {
	playedAt?: number;
}

interface Seat {
	readonly profile: StoreProfile<Counters>;
	readonly workload: WorkloadName;
	readonly index: number;
}

/** Loads all profiles on a server. Yields. */
function seat(server: Server, cost: ScanCost, plan: ScannedServer, onSeated: (seat: Seat) => void): void {
	const { world } = server;
	const library = server.run(() => create(cost.platform));
	if (plan.frameBudget !== undefined) library.SetConstant("SCAN_FRAME_SECONDS", plan.frameBudget);
	let waiting = plan.players * plan.stores.size();
	for (const userId of $range(1, plan.players)) server.join(userId);
	for (const workload of plan.stores) {
		const store = server.run(() => library.New<Counters>(workload, workloads[workload].start(world.random)));
		for (const index of $range(0, plan.players - 1)) {
			server.spawn(() => {
				world.wait(world.random.between(0, JOIN_SECONDS));
				onSeated({ profile: store.StartSessionAsync(`Player_${index + 1}`), workload, index });
				waiting -= 1;
			});
		}
	}
	world.waitUntil(() => waiting === 0);
}

function play(server: Server, { profile, workload, index }: Seat, players: number): Holder {
	const { world } = server;
	const writer = new InPlaceWriter(profile.Data);
	// The counters are written past the writer, so its versions must not have them.
	writer.read();
	const holder = new Holder(profile.Data, world.random);
	for (const { everySeconds, apply } of workloads[workload].actions(index, players)) {
		server.spawn(() => {
			world.wait(world.random.between(0, everySeconds));
			while (profile.IsActive()) {
				holder.withoutGifts(() => writer.write(apply(writer.read(), world.random)));
				world.wait(everySeconds);
			}
		});
	}
	return holder;
}

/** Random pairs make one transfer of each kind in every frame, until the server crashes at the worst moment. */
function playCrash(world: World, plan: ScannedServer, figures: ScanFigures): void {
	const { random } = world;
	const server = world.startServer();
	const cost = withScanCost(server.platform);
	const all = new Array<Counters>();
	const holders = new Array<Holder>();
	seat(server, cost, plan, (seated) => {
		cost.chargeFor(seated.profile);
		holders.push(play(server, seated, plan.players));
		all.push(seated.profile.Data);
	});
	const totals = noTotals();
	for (const data of all) Holder.count(data, totals, 1);
	const anyone = (): Holder => holders[random.integer(0, holders.size() - 1)];
	server.spawn(() => {
		while (server.alive) {
			for (const data of all) data.playedAt = world.now();
			for (const kind of KINDS) anyone().give(kind, anyone(), random.integer(1, 1e6));
			server.task.wait();
		}
	});
	world.wait(random.between(...PLAY_SECONDS));
	crashBeforeTails({ server });

	const fresh = world.startServer();
	seat(fresh, withScanCost(fresh.platform), plan, ({ profile: { Data: data } }) => {
		Holder.count(data, totals, -1);
		figures.lostSeconds = math.max(figures.lostSeconds, server.endedAt! - (data.playedAt ?? 0));
	});
	for (const kind of KINDS) if (totals[kind] !== 0) figures.tornCrashes[kind] += 1;
	figures.lookScans = math.max(figures.lookScans, cost.clock.longestLookScans);
	figures.frameSeconds = math.max(figures.frameSeconds, cost.clock.longestSeconds);
}

/** Crashes such a server so many times, each in a cloud of its own with live latencies. */
export function measureScans(plan: ScannedServer & { readonly seed: number; readonly crashes: number }): ScanFigures {
	const figures: ScanFigures = { lostSeconds: 0, tornCrashes: noTotals(), frameSeconds: 0, lookScans: 0 };
	for (const index of $range(0, plan.crashes - 1)) {
		simulate({ seed: plan.seed + index, profile: "live" }, (world) => playCrash(world, plan, figures));
	}
	return figures;
}
