import { memoryQuota, unitsPerMinute } from "../../kit/cloud/memoryStore/limits";
import { simulate } from "../../kit/cloud/simulate";
import { World } from "../../kit/cloud/world";
import { crashBeforeTails, Crowd, CrowdOptions, firstRecord } from "../../scenarios/cases/crowd";
import { Host, OpenHost } from "../../scenarios/cases/host";
import { WorkloadName, workloads } from "../../scenarios/cases/workloads";
import { CrashFigures } from "./figures";

const JOIN_SECONDS = 10;
const REJOIN_SECONDS = 3;
/** There is a gift in each of the last seconds. */
const GIFT_SECONDS = 60;
/** Updates are counted from here to the end of a long session: no load, no release, and whole periods of autosaves. */
const COUNTED_SINCE = 60;
export const LONG_SECONDS = { baton: COUNTED_SINCE + 450, peers: COUNTED_SINCE + 900 };

/** What to play. */
export interface CrashPlan {
	readonly workload: WorkloadName;
	readonly players: number;
	readonly seed: number;
	/** Seconds of play before each crash. */
	readonly sessions: ReadonlyArray<number>;
}

/** One session long enough to count updates; the others from 5 min down to 15 s, more of them short on larger servers. */
export function sessionsOf(crashes: number, players: number, longest: number): Array<number> {
	const skew = math.clamp(players / 2, 1, 12);
	return table.create(crashes, 0).map((_, at) => (at === 0 ? longest : 15 + 300 * (1 - at / crashes) ** skew));
}

/** Keeps the peaks of what a server takes of MemoryStore, as shares of what its players bring. */
function watchQuota(world: World, { server }: Host, figures: CrashFigures): void {
	const cloud = world.services.memory;
	cloud.memory.onStored = () => {
		if (!server.alive) return;
		const players = math.max(1, cloud.quotaUsers());
		const bytes = cloud.memory.bytesWith("", "", "") / (memoryQuota(players) - memoryQuota(0));
		const units = cloud.units.countOf("units") / (unitsPerMinute(players) - unitsPerMinute(0));
		figures.memoryShare = math.max(figures.memoryShare, bytes);
		figures.unitShare = math.max(figures.unitShare, units);
	};
}

/** Plays until the crash: at the worst moment, or some seconds after a gift whose receiver has left. */
function playCrash(
	world: World,
	open: OpenHost,
	options: CrowdOptions & { readonly seconds: number; readonly isWorst: boolean },
	figures: CrashFigures,
): void {
	const { seconds, isWorst, players } = options;
	const host = open(world);
	const { server } = host;
	watchQuota(world, host, figures);
	const crowd = new Crowd(host, options);
	crowd.enter(JOIN_SECONDS);
	world.wait(math.max(0, seconds - GIFT_SECONDS));
	server.spawn(() => {
		while (crowd.give() !== undefined) world.wait(1);
	});
	world.wait(math.min(seconds, GIFT_SECONDS));
	const parting = isWorst ? undefined : crowd.giveAndLeave();
	world.wait(world.random.between(0, 6));
	if (isWorst) crashBeforeTails(host);
	else server.crash();

	const fresh = open(world);
	const back = crowd.comeBack(fresh, REJOIN_SECONDS);
	const spillReads = world.trace.count({ service: "DataStore", key: server.jobId, server: fresh.server });
	const wait = spillReads > 0 ? "spillWaitSeconds" : "waitSeconds";
	figures[wait] = math.max(figures[wait], back.waitSeconds);
	figures.lostSeconds = math.max(figures.lostSeconds, back.lostSeconds);
	if (server.warnings.isEmpty()) figures.unwarnedSeconds = math.max(figures.unwarnedSeconds, back.lostSeconds);
	figures.warning ??= server.warnings[0];
	figures.kicked += back.kicked + server.kicks.size();
	figures.corrupt += back.corrupt;
	figures.gifts += crowd.gifts.size();
	figures.torn += back.torn.size();
	if (parting !== undefined) {
		figures.partings += 1;
		if (back.torn.includes(parting)) figures.copied += 1;
	}
	if (seconds < LONG_SECONDS.baton) return;
	const updates = world.trace.count({ service: "DataStore", op: "UpdateAsync", since: COUNTED_SINCE, upTo: seconds });
	figures.updates = updates / players / ((seconds - COUNTED_SINCE) / 60);
}

/** Crashes a server after each session, each in a cloud of its own with live latencies. */
export function measureWorkload(open: OpenHost, { workload: name, players, seed, sessions }: CrashPlan): CrashFigures {
	const workload = workloads[name];
	const record = firstRecord(open, workload);
	const figures: CrashFigures = {
		lostSeconds: 0,
		unwarnedSeconds: 0,
		waitSeconds: 0,
		spillWaitSeconds: 0,
		kicked: 0,
		corrupt: 0,
		gifts: 0,
		torn: 0,
		partings: 0,
		copied: 0,
		memoryShare: 0,
		unitShare: 0,
	};
	sessions.forEach((seconds, index) => {
		simulate({ seed: seed + index, profile: "live" }, (world) =>
			playCrash(world, open, { workload, record, players, seconds, isWorst: index % 2 === 0 }, figures),
		);
	});
	return figures;
}
