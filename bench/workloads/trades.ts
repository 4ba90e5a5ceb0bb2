import { simulate } from "../../kit/cloud/simulate";
import { World } from "../../kit/cloud/world";
import { openBaton } from "../../story/cases/host";
import { TradeFigures } from "./figures";
import { TradingGame, TradingServer } from "./tradingServer";
import { watchWorstMoment } from "./worstMoment";

const SAVES_PER_MINUTE = 30;
const GIFTS_PER_MINUTE = 120;
const SHORT_SECONDS = 60;
const REJOIN_SECONDS = 3;
/** A pass excuses the torn gifts of a crash that follows within so many seconds. */
const EXCUSED_SECONDS = 15;

/** What to play. */
export interface TradePlan {
	readonly game: TradingGame;
	readonly tradesPerMinute: number;
	readonly seed: number;
	/** The length of the one session in which players save. */
	readonly savingSeconds: number;
	/** Sessions without saves, which would bring generations forward. Each is played twice. */
	readonly shortSessions: number;
}

function startPlay(world: World, plan: TradePlan): TradingServer {
	const market = new TradingServer(world, plan.game);
	market.atRandom(plan.tradesPerMinute, () => market.trade());
	market.atRandom(GIFTS_PER_MINUTE, () => market.crowd.give());
	return market;
}

/** Crashes the server, and judges what its players find on the next one. */
function crash(world: World, { host, crowd, passes, exchanges, trades, saves }: TradingServer, figures: TradeFigures) {
	host.server.crash();
	const isExcused = passes.some((at) => at > world.now() - EXCUSED_SECONDS);
	const back = crowd.comeBack(openBaton(world), REJOIN_SECONDS);
	figures.crashes += 1;
	figures.lostSeconds = math.max(figures.lostSeconds, back.lostSeconds);
	figures.editSeconds = math.max(figures.editSeconds, crowd.longestTickSeconds);
	figures.gifts += crowd.gifts.size();
	figures.torn += back.torn.size();
	if (!isExcused) figures.tornUnreported += back.torn.size();
	figures.tornTrades += exchanges.filter(back.isTorn).size();
	figures.corrupt += back.corrupt;
	figures.kicked += back.kicked + host.server.kicks.size();
	figures.failedCalls += [...trades, ...saves].filter(({ hasFailed }) => hasFailed === true).size();
}

/** A random crash rarely meets the worst moment. So the same seed plays again, and crashes right then. */
function crashTwice(plan: TradePlan, seed: number, figures: TradeFigures): void {
	let worstAt = 0;
	simulate({ seed, profile: "live" }, (world) => {
		const market = startPlay(world, plan);
		const worstMoment = watchWorstMoment(market.host, market.crowd);
		world.wait(SHORT_SECONDS);
		worstAt = worstMoment();
		market.crowd.giveAndLeave();
		world.wait(world.random.between(0, 6));
		crash(world, market, figures);
	});
	simulate({ seed, profile: "live" }, (world) => {
		const market = startPlay(world, plan);
		world.wait(worstAt - world.now());
		crash(world, market, figures);
	});
}

function timeSaves(world: World, plan: TradePlan, figures: TradeFigures): void {
	const market = startPlay(world, plan);
	market.atRandom(SAVES_PER_MINUTE, () => market.save());
	world.wait(plan.savingSeconds);
	// A save that never ends must count too.
	const seconds = market.saves.map(({ at, endedAt = world.now() }) => endedAt - at);
	seconds.sort();
	figures.saveP95Seconds = seconds[math.ceil(0.95 * seconds.size()) - 1];
	figures.saveMaxSeconds = seconds[seconds.size() - 1];
	figures.trades = market.trades.size();
	figures.passes = market.passes.size();
	crash(world, market, figures);
}

/** What trades cost a busy server: in crashes, and in the time that a save takes. Latencies are live. */
export function measureTrades(plan: TradePlan): TradeFigures {
	const figures: TradeFigures = {
		crashes: 0,
		lostSeconds: 0,
		editSeconds: 0,
		gifts: 0,
		torn: 0,
		tornUnreported: 0,
		tornTrades: 0,
		corrupt: 0,
		kicked: 0,
		failedCalls: 0,
		trades: 0,
		passes: 0,
		saveP95Seconds: 0,
		saveMaxSeconds: 0,
	};
	simulate({ seed: plan.seed, profile: "live" }, (world) => timeSaves(world, plan, figures));
	for (let index = 1; index <= plan.shortSessions; index++) crashTwice(plan, plan.seed + index, figures);
	return figures;
}
