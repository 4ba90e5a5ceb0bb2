import { Store } from "../backend/store";
import { OrderedStore } from "../platform/platform";
import { warnOnce } from "../util/diagnostics/warnings";
import { orderedStoreBeside } from "./orderedStores";
import { decodeScore, encodeScore, Scale, ScoreCodec } from "./scoreCodec";

const WEEK_SECONDS = 604_800;
/** Unix time began on a Thursday. Weeks begin on Monday, 00:00 UTC. */
const FIRST_MONDAY = 345_600;

/** The number of the week that holds a moment in Unix seconds. */
export function weekOf(time: number): number {
	return math.floor((time - FIRST_MONDAY) / WEEK_SECONDS);
}

/** When a week ends, in Unix seconds. */
export function endOfWeek(week: number): number {
	return FIRST_MONDAY + (week + 1) * WEEK_SECONDS;
}

/** The most places that one request can read (`GetSortedAsync`). */
export const MAX_PLACES = 100;
/** The timeout of an OrderedDataStore request. */
export const CALL_SECONDS = 30;

/** From 2^53 to 2^54, Luau has only the even numbers. */
const FULL_SCALE: Scale = { exact: 2 ** 53, digits: 13, step: 2 };
const ALL_TIME: ScoreCodec = { positive: FULL_SCALE, negative: FULL_SCALE };

/**
 * A weekly value is `week * WEEK_FACTOR` plus the encoded score. Weeks use two stores by turns, so last week stays
 * readable and nothing has to be cleared. Negative and huge scores reach halfway into the ranges of the weeks before and
 * after, which are unused in that store.
 */
const WEEK_FACTOR = 2 ** 40;
const WEEKLY: ScoreCodec = {
	positive: { exact: WEEK_FACTOR - 1, digits: 9, step: 1 },
	negative: { exact: 2 ** 37, digits: 9, step: 1 },
};
/** Marks a user who played in a week but has no score. It sorts below all of that week's scores. */
const UNRANKED = -WEEK_FACTOR / 2;
const HIGHEST = 1.5 * WEEK_FACTOR - 1;

/** A place on a leaderboard. */
export interface RankedUser {
	readonly userId: number;
	readonly value: number;
}

/** A whole number; `none` if the game's function gives no score; `erased` if the user has no record. */
export type Score = number | "none" | "erased";

/** The value to write to a leaderboard for one user. */
export interface BoardEntry {
	/** Always 0 on an all-time leaderboard. */
	readonly week: number;
	readonly score: Score;
	/** True if the user is known to have played in that week. Otherwise only an existing entry is updated. */
	readonly hasPlayed: boolean;
}

/** The stored form of one leaderboard. */
export class BoardStore {
	/** The names of its ordered data stores. */
	public readonly names: ReadonlyArray<string>;

	public constructor(
		private readonly records: Store,
		public readonly name: string,
		public readonly isWeekly: boolean,
		private readonly isAscending: boolean,
	) {
		this.names = isWeekly ? [`${name}_0`, `${name}_1`] : [name];
	}

	/** The week that scores count for now. Does not yield. */
	public week(): number {
		return this.isWeekly ? weekOf(this.records.platform.time()) : 0;
	}

	/** Writes or removes a user's entry. Yields, and throws on failure. */
	public write(userId: number, { week, score, hasPlayed }: BoardEntry): void {
		const store = this.open(week);
		const key = `Player_${userId}`;
		if (score === "erased") return store.RemoveAsync(key);
		if (!this.isWeekly) {
			return score === "none" ? store.RemoveAsync(key) : store.SetAsync(key, encodeScore(ALL_TIME, score));
		}
		const zero = week * WEEK_FACTOR;
		const value = zero + (score === "none" ? UNRANKED : encodeScore(WEEKLY, score));
		if (hasPlayed) return store.SetAsync(key, value);
		store.UpdateAsync(key, (stored) => (stored !== undefined && stored >= zero + UNRANKED ? value : undefined));
	}

	/** Reads the top {@link MAX_PLACES} of a week. Yields, and throws on failure. */
	public top(week: number): ReadonlyArray<RankedUser> {
		const { isWeekly, isAscending } = this;
		const zero = week * WEEK_FACTOR;
		const pages = isWeekly
			? this.open(week).GetSortedAsync(isAscending, MAX_PLACES, zero + UNRANKED + 1, zero + HIGHEST)
			: this.open(week).GetSortedAsync(isAscending, MAX_PLACES);
		return pages.GetCurrentPage().mapFiltered(({ key, value }) => {
			const userId = tonumber(key.match("^Player_(%-?%d+)$")[0]);
			if (userId !== undefined) return { userId, value: decodeScore(isWeekly ? WEEKLY : ALL_TIME, value - zero) };
			this.warnOfForeign(key);
		});
	}

	private warnOfForeign(key: string): void {
		warnOnce(
			this.records.platform,
			"leaderboard_name_taken",
			`Baton: the OrderedDataStore of the leaderboard "${this.name}" has keys that are not Baton's, ` +
				`such as "${key}". They push players off the list. Give the leaderboard another name.`,
			{},
			`foreign keys of ${this.name}`,
		);
	}

	/** Opening throws in a place that is not published, so it is part of each call. */
	private open(week: number): OrderedStore {
		return orderedStoreBeside(this.records, this.names[week % 2]);
	}
}
