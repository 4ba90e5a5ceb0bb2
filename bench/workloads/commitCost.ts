import { simulate } from "../../kit/cloud/simulate";
import { World } from "../../kit/cloud/world";
import { LastLook } from "../../src/dropIn/scans/lastLook";
import { create } from "../../src/dropIn/profileStore";
import { scannerOf } from "../../src/dropIn/scans/scanner";
import { workloads } from "../../scenarios/cases/workloads";
import { CpuClock, median } from "../cpu";
import { CostlyTrades } from "./cancels";
import { CommitCostFigures } from "./figures";

const PLAYERS = 50;
const ROUNDS = 15;
const SPAM_SECONDS = 60;
/** A timed last look is that of a scan which takes this many frames. */
const LOOK_FRAMES = 3;

export interface CommitCostPlan {
	readonly beside: "pets" | "tycoon";
	/** Whether every player changes an item before each scan and trade. */
	readonly isPlaying: boolean;
	readonly seed: number;
}

type Items = Map<unknown, { uses?: number }>;
type Data = { coins: number; pets?: Items; plot?: Items };

function useItem({ pets, plot }: Data): void {
	const [, item] = next(pets ?? plot!);
	item.uses = (item.uses ?? 0) + 1;
}

function timeTrades(world: World, { beside, isPlaying }: CommitCostPlan): Omit<CommitCostFigures, "spamShare"> {
	const server = world.startServer();
	const { platform, runner } = server;
	const template = workloads[beside].start(world.random) as Data;
	const store = server.run(() => create(platform).New("Players", template));
	const profiles = table.create(PLAYERS, 0).map((_, index) => server.run(() => store.StartSessionAsync(`P${index}`)));
	const spent = (): number => runner.cpuSeconds + runner.runningSeconds();
	/** Returns the CPU seconds until `action` first yields, and then lets it finish. */
	const secondsOf = (action: () => void): number => {
		if (isPlaying) for (const profile of profiles) useItem(profile.Data);
		let isDone = false;
		const seconds = server.run(() => {
			const began = spent();
			platform.task.spawn(() => {
				action();
				isDone = true;
			});
			return spent() - began;
		});
		world.waitUntil(() => isDone);
		return seconds;
	};
	const lookSeconds = (): number => {
		const { sessions } = scannerOf(platform);
		const look = new LastLook();
		const readAll = (): void => sessions.forEach((session) => session.scan(0, look));
		server.run(readAll);
		return secondsOf(() => {
			look.begin(LOOK_FRAMES, 1);
			readAll();
			for (const session of sessions) session.commit();
		});
	};
	const rounds = table.create(ROUNDS, 0).map((_, round) => {
		const [giver, taker] = [profiles[2 * round], profiles[2 * round + 1]];
		const trade = (commits: boolean) => () => {
			const [isStored, problem] = store.TradeAsync([giver, taker], () => {
				giver.Data.coins -= 1;
				taker.Data.coins += 1;
				return commits;
			});
			assert(commits ? isStored : problem === "cancelled", problem);
		};
		const cancelled = secondsOf(trade(false));
		const scan = secondsOf(() => scannerOf(platform).runNow());
		return { cancelled, scan, committed: secondsOf(trade(true)), look: lookSeconds() };
	});
	return {
		scanSeconds: median(rounds.map(({ scan }) => scan)),
		lookScans: median(rounds.map(({ look, scan }) => look / scan)),
		committedScans: median(rounds.map(({ committed, scan }) => committed / scan)),
		cancelledScans: median(rounds.map(({ cancelled, scan }) => cancelled / scan)),
	};
}

/** Times `TradeAsync` on a full server. Then one player spams cancelled calls, on a clock that charges that time. */
export function measureCommitCost(plan: CommitCostPlan, cpuClock: CpuClock): CommitCostFigures {
	const { seed } = plan;
	let figures!: CommitCostFigures;
	simulate({ seed, cpuClock, switches: { limits: false } }, (world) => {
		figures = { ...timeTrades(world, plan), spamShare: 0 };
	});
	for (const partners of [0, 1, 2, PLAYERS - 1]) {
		simulate({ seed }, (world) => {
			const trades = new CostlyTrades(world, partners + 1, figures.cancelledScans * figures.scanSeconds);
			figures.spamShare = math.max(figures.spamShare, trades.spam(SPAM_SECONDS, partners));
		});
	}
	return figures;
}
