import { DataStoreService } from "@rbxts/services";
import { TWO_WRITES, twoWrites } from "../../twoWrites";
import { timed } from "../findings";
import { Scene, Stage } from "../stage";

const RACE_SECONDS = 6;
const MOST_CALLS = 30;
/** What a server without players gets back of its budget. */
const REFILL_PER_SECOND = 1;
/** Budgets are whole numbers, so fewer lost races do not show in them. */
const ENOUGH_LOST = 5;

interface Tally {
	calls: number;
	/** Runs of a transform beyond a call's first. */
	lost: number;
	seconds: number;
	/** Write requests that the budget has lost. */
	spent: number;
}

function writes(): number {
	return DataStoreService.GetRequestBudgetForRequestType(Enum.DataStoreRequestType.StandardWrite);
}

/** Counts one key up, again and again. Yields. */
function countUp({ raw }: Stage): Tally {
	const tally: Tally = { calls: 0, lost: 0, seconds: 0, spent: 0 };
	const before = writes();
	while (tally.seconds < RACE_SECONDS && tally.calls < MOST_CALLS) {
		let runs = 0;
		tally.seconds += timed(() =>
			raw.UpdateAsync("race", (count) => {
				runs += 1;
				return $tuple(((count as number | undefined) ?? 0) + 1);
			}),
		);
		tally.calls += 1;
		tally.lost += runs - 1;
	}
	tally.spent = before + tally.seconds * REFILL_PER_SECOND - writes();
	return tally;
}

export const ownRace: Scene = {
	title: "One server writes one key twice at once",
	requests: 3,
	a: ({ found, platform, raw }) => found.fact(TWO_WRITES, twoWrites(platform, raw, "twice")),
};

export const race: Scene = {
	title: "Two servers write one key",
	requests: 2 * MOST_CALLS,
	a: (stage) => {
		const { found, link } = stage;
		const mine = countUp(stage);
		const theirs = link.hear<Tally>("tally");
		const sum = (field: keyof Tally): number => mine[field] + theirs[field];
		const [calls, lost] = [sum("calls"), sum("lost")];
		const [count] = stage.raw.GetAsync("race", stage.platform.uncachedRead);
		found.fact("Of two servers' updates of one key", count === calls ? "none is lost" : "some are lost");
		found.figure("Two servers write one key", calls / math.max(mine.seconds, theirs.seconds), "times a second");
		found.figure("Races that they lose", lost / calls, "for each write");
		const cost = sum("spent") - calls > lost / 2 ? "another write request" : "no request";
		found.fact("A lost race costs", lost >= ENOUGH_LOST ? cost : undefined);
	},
	b: (stage) => stage.link.tell("tally", countUp(stage)),
};
