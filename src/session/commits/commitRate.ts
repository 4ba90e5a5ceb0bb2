import { Platform } from "../../platform/platform";
import { perPlatform } from "../../util/perPlatform";
import { WINDOW_SECONDS } from "../../util/timing";

/**
 * The commits a minute at which waiting calls are started. A trade takes three writes, and each player adds 20 a minute
 * to the experience's quota. Without this pacing, commits would use up the request budget that a shutdown needs.
 */
const RATE = { perPlayer: 5, least: 120 };
/**
 * The token bucket's size in commits, and the share of `RATE` at which it refills. At the full rate, a crowd whose
 * calls are paced would refill it, and then exceed the quota again.
 */
const BUCKET = { size: 15, refill: 0.8 };

/** Counts a server's trades and transactions against the rate that its quota allows. No method yields. */
export class CommitRate {
	/** When the bucket will be full again. */
	private fullAt = -math.huge;

	public constructor(private readonly platform: Platform) {}

	/** Returns the seconds between two commits at the allowed rate. */
	public interval(): number {
		return WINDOW_SECONDS / math.max(RATE.least, RATE.perPlayer * this.platform.players.GetPlayers().size());
	}

	/** Counts a commit that has begun. A cancelled call takes no quota, and is not counted. */
	public count(): void {
		const now = this.platform.clock();
		// Limit the debt, since the quota counts only the last minute.
		this.fullAt = math.min(math.max(this.fullAt, now) + this.interval() / BUCKET.refill, now + WINDOW_SECONDS);
	}

	/** Returns true if the bucket is empty. */
	public isExceeded(): boolean {
		return this.fullAt > this.platform.clock() + (BUCKET.size * this.interval()) / BUCKET.refill;
	}
}

/** Returns the server's only {@link CommitRate}. */
export const commitRateOf = perPlatform((platform) => new CommitRate(platform));
