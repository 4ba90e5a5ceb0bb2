import { NAME_BYTES, checkName } from "../backend/limits";
import { DataDriver, partsOf } from "../driver/dataDriver";
import { ErasureTemplate } from "../driver/erase";
import { DeepReadonly } from "../data/deepReadonly";
import { ok, Result } from "../result";
import { isA, optionProblems } from "../util/options";
import { logWarning } from "../util/warnings";
import { Board } from "./board";
import { BoardStore, MOST_PLACES, RankedUser } from "./boardStore";
import { Publisher } from "./publisher";
import { TopCache } from "./topCache";

/** What {@link leaderboard} takes beside the name. */
export interface LeaderboardOptions {
	/** Whether the list begins again every Monday, 00:00 UTC. Default: false. */
	readonly weekly?: boolean;
	/** Whether the lowest number is the best, as with times. Default: false. */
	readonly ascending?: boolean;
}

/** Players ranked by a number of their data. */
export interface Leaderboard {
	/**
	 * Gives the best `count` players, the best first. `count` is 100 at most. The list may be a minute old, or older while
	 * Roblox refuses reads. With a weekly leaderboard, `weeksAgo` 1 gives last week's list. May yield. Throws if an argument
	 * is wrong.
	 *
	 * Errors: `roblox`, if this server has not been able to read the list yet.
	 */
	top(count: number, weeksAgo?: 0 | 1): Result<ReadonlyArray<RankedUser>>;
	/** What to fill in on the Creator Hub, so that Roblox removes a user from the list. See `driver.erasureTemplate`. */
	erasureTemplates(): ReadonlyArray<ErasureTemplate>;
}

/**
 * Ranks players by a number in their stored data, also those who are offline. `value` gets the data and returns the number,
 * which is rounded down, or undefined for a player who should not be on the list. It must not yield. The list is in the
 * ordered data store `name`, or in memory if the driver's records are. Make each leaderboard on every server, before
 * `driver.attach`. Does not yield. Throws if the name is wrong. Warns of an option that is unknown or no boolean.
 *
 * A weekly leaderboard has the players who have played this week, with all that they have now. To rank only what they have
 * earned this week, count that in a field of its own.
 */
export function leaderboard<T extends object>(
	driver: DataDriver<T>,
	name: string,
	value: (data: DeepReadonly<T>) => number | undefined,
	options: LeaderboardOptions = {},
): Leaderboard {
	const problem = checkName("the name of a leaderboard", name);
	if (problem !== undefined) error(`Baton: leaderboard: ${problem}`, 2);
	if (!typeIs(value, "function"))
		error("Baton: leaderboard needs a function that gets the data and returns a number", 2);
	const isWeekly = options.weekly === true;
	if (isWeekly && name.size() > NAME_BYTES - 2) {
		error(`Baton: leaderboard: the name of a weekly leaderboard has at most ${NAME_BYTES - 2} bytes`, 2);
	}
	const { platform } = driver;
	if (!("GetOrderedDataStore" in platform.dataStores)) {
		error("Baton: leaderboard needs dataStores.GetOrderedDataStore, which the driver's platform does not have", 2);
	}
	// No error: games that pass such options have run so far, and would stop before `attach`.
	const rules = { weekly: isA("boolean"), ascending: isA("boolean") };
	for (const problem of optionProblems(`the leaderboard "${name}"`, options, rules))
		logWarning(platform, "unknown_option", `${problem}. It is ignored`);
	const parts = partsOf(driver);
	const store = new BoardStore(parts.context.store, name, isWeekly, options.ascending === true);
	const publisher = parts.follower instanceof Publisher ? parts.follower : new Publisher(parts);
	parts.follower = publisher;
	publisher.add(new Board(platform, store, value as (data: object) => unknown));
	return new OpenLeaderboard(store, new TopCache(platform, store), driver.erasureTemplate().scope);
}

class OpenLeaderboard implements Leaderboard {
	public constructor(
		private readonly store: BoardStore,
		private readonly cache: TopCache,
		/** The scope on live servers. */
		private readonly scope: string,
	) {}

	public top(count: number, weeksAgo: 0 | 1 = 0): Result<ReadonlyArray<RankedUser>> {
		const isCount = typeIs(count, "number") && count >= 1 && count <= MOST_PLACES && count % 1 === 0;
		if (!isCount) error(`Baton: leaderboard.top needs a count from 1 to ${MOST_PLACES}`, 2);
		if (weeksAgo !== 0 && !(this.store.isWeekly && weeksAgo === 1)) {
			error("Baton: leaderboard.top: weeksAgo must be 0; 1 works only with a weekly leaderboard", 2);
		}
		const places = this.cache.get(weeksAgo);
		return places.success ? ok(places.value.filter((_, place) => place < count)) : places;
	}

	public erasureTemplates(): ReadonlyArray<ErasureTemplate> {
		const { store, scope } = this;
		return store.names.map((dataStore) => ({
			kind: "Ordered Key",
			dataStore,
			keyPattern: "Player_{UserId}",
			scope,
		}));
	}
}
