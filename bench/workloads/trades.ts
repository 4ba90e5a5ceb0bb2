import { simulate } from "../../kit/cloud/simulate";
import { World } from "../../kit/cloud/world";
import { openBaton } from "../../scenarios/cases/host";
import { EndFigures, TradeFigures } from "./figures";
import { TradingGame, TradingServer } from "./tradingServer";
import { watchWorstMoment } from "./worstMoment";

const SAVES_PER_MINUTE = 30;
const GIFTS_PER_MINUTE = 120;
const SHORT_SECONDS = 60;
const REJOIN_SECONDS = 3;
const OUTAGE_SECONDS = 60;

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

/** Servers that end after a minute of outage. Every other one closes, and the rest crash. */
export interface EndPlan extends Pick<TradePlan, "game" | "tradesPerMinute" | "seed"> {
	readonly ends: number;
}

function startPlay(world: World, plan: Pick<TradePlan, "game" | "tradesPerMinute">): TradingServer {
	const market = new TradingServer(world, plan.game);
	market.atRandom(plan.tradesPerMinute, () => market.trade());
	market.atRandom(GIFTS_PER_MINUTE, () => market.crowd.give());
	return market;
}

/** Crashes the server, and judges what its players find on the next one. */
function crash(world: World, { host, crowd, exchanges, trades, saves }: TradingServer, figures: TradeFigures) {
	host.server.crash();
	const back = crowd.comeBack(openBaton(world), REJOIN_SECONDS);
	figures.crashes += 1;
	figures.lostSeconds = math.max(figures.lostSeconds, back.lostSeconds);
	figures.editSeconds = math.max(figures.editSeconds, crowd.longestTickSeconds);
	figures.gifts += crowd.gifts.size();
	figures.torn += back.torn.size();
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
		tornTrades: 0,
		corrupt: 0,
		kicked: 0,
		failedCalls: 0,
		trades: 0,
		saveP95Seconds: 0,
		saveMaxSeconds: 0,
	};
	simulate({ seed: plan.seed, profile: "live" }, (world) => timeSaves(world, plan, figures));
	for (let index = 1; index <= plan.shortSessions; index++) crashTwice(plan, plan.seed + index, figures);
	return figures;
}

/** What it costs if a trading server ends while the data stores fail. Latencies are live. */
export function measureEnds(plan: EndPlan): EndFigures {
	const figures: EndFigures = {
		stuck: 0,
		waitSeconds: 0,
		lostSeconds: 0,
		gifts: 0,
		torn: 0,
		tornTrades: 0,
		corrupt: 0,
		kicked: 0,
	};
	for (let index = 0; index < plan.ends; index++) {
		simulate({ seed: plan.seed + index, profile: "live" }, (world) => {
			const { host, crowd, exchanges, trades } = startPlay(world, plan);
			world.wait(world.random.between(5, 15));
			const outage = world.faults.add({ service: "DataStore", effect: "failBefore" });
			world.wait(OUTAGE_SECONDS);
			if (trades.some(({ endedAt }) => endedAt === undefined)) figures.stuck += 1;
			if (index % 2 === 0) host.server.shutdown();
			else host.server.crash();
			outage.remove();
			const back = crowd.comeBack(openBaton(world), REJOIN_SECONDS);
			figures.waitSeconds = math.max(figures.waitSeconds, back.waitSeconds);
			figures.lostSeconds = math.max(figures.lostSeconds, back.lostSeconds);
			figures.gifts += crowd.gifts.size();
			figures.torn += back.torn.size();
			figures.tornTrades += exchanges.filter(back.isTorn).size();
			figures.corrupt += back.corrupt;
			figures.kicked += back.kicked;
		});
	}
	return figures;
}
