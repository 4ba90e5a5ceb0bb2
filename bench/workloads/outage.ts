import { collectGarbage } from "../../kit/cloud/garbage";
import { simulate } from "../../kit/cloud/simulate";
import { OutageFigures } from "./figures";
import { TradingGame, TradingServer } from "./tradingServer";

const TRADES_PER_MINUTE = 12;
const SAMPLE_MINUTES = 2;
/** How long the first trade runs before the outage begins. A trade of large profiles can finish within a second. */
const UNDER_WAY_SECONDS = 0.3;
const RECOVERY_SECONDS = 120;

/** What to play. */
export interface OutagePlan {
	readonly game: TradingGame;
	readonly seed: number;
	/** The minutes at which the periods of the outage end: two or more. */
	readonly minutes: ReadonlyArray<number>;
}

/** Returns the kilobytes in use, without garbage. */
const heapKb = (): number => collectGarbage(4);

/** The data stores fail in the middle of a trade, while all play on and try further trades. */
export function measureOutage({ game: name, seed, minutes }: OutagePlan): OutageFigures {
	const figures: OutageFigures = { grownKb: [], isCommitted: false, editSeconds: 0, kicked: 0 };
	simulate({ seed, profile: "live" }, (world) => {
		const market = new TradingServer(world, name);
		const { crowd, host } = market;
		// What the measurement itself remembers must not count.
		const forget = (): void => {
			world.forgetPast();
			crowd.forgetPast();
			const lists: Array<Array<defined>> = [market.trades, market.exchanges, host.server.warnings];
			for (const list of lists) list.clear();
		};
		world.wait(60);
		forget();
		const before = heapKb();
		host.server.spawn(() => market.trade());
		world.wait(UNDER_WAY_SECONDS);
		const [stuck] = market.trades;
		const outage = world.faults.add({ service: "DataStore", effect: "failBefore" });
		market.atRandom(TRADES_PER_MINUTE, () => market.trade());
		let least = math.huge;
		for (let minute = 1; minute <= math.max(...minutes); minute++) {
			world.wait(60);
			// Each minute, since a table keeps the room that it once needed.
			forget();
			const endsPeriod = minutes.includes(minute);
			// The heap jumps whenever a large table doubles or halves. A leak raises even its least size.
			if (endsPeriod || minute % SAMPLE_MINUTES === 0) least = math.min(least, heapKb());
			if (!endsPeriod) continue;
			figures.grownKb.push(least - before);
			least = math.huge;
		}
		const wasStuck = stuck.endedAt === undefined;
		outage.remove();
		world.wait(RECOVERY_SECONDS);
		figures.isCommitted = wasStuck && stuck.hasFailed === false;
		figures.editSeconds = crowd.longestTickSeconds;
		figures.kicked = host.server.kicks.size();
	});
	return figures;
}
