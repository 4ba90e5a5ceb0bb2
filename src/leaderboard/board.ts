import { robloxErrorKind } from "../backend/robloxErrors";
import { Platform } from "../platform/platform";
import { logWarning, warnOnce } from "../util/diagnostics/warnings";
import { noYield } from "../util/noYield";
import { withinSeconds } from "../util/threads/timeLimit";
import { BoardEntry, BoardStore, CALL_SECONDS, Score } from "./boardStore";

/** Computes and writes the scores of one leaderboard, and warns if either fails. */
export class Board {
	private isFailing = false;

	public constructor(
		private readonly platform: Platform,
		public readonly store: BoardStore,
		private readonly value: (data: object) => unknown,
	) {}

	/** Undefined if the game's function fails: a bug in it must not empty the board. Does not yield. */
	public scoreOf(userId: number, data: object): Score | undefined {
		const result = noYield(() => this.value(data), this.platform.task.cancel);
		if (!result.ok) {
			this.warnOfScore(
				`failed for user ${userId}, who keeps the old score. Fix that ` +
					`function: ${result.message}\n${result.traceback}`,
			);
			return undefined;
		}
		const { value } = result;
		if (typeIs(value, "number") && value === value) return math.floor(value);
		if (value !== undefined) {
			this.warnOfScore(
				`returned ${value} (${typeOf(value)}) for user ${userId}, ` +
					"who is left out. Return a number or nil.",
			);
		}
		return "none";
	}

	/** Writes an entry. Returns false if it must be retried. Calls `onLate` if it ends after its timeout. Yields. */
	public write(userId: number, entry: BoardEntry, onLate: (isStored: boolean) => void): boolean {
		const { platform, store } = this;
		let isAwaited = true;
		const answer = withinSeconds(platform, CALL_SECONDS, () => {
			const [isOk, why] = pcall(() => store.write(userId, entry));
			if (!isAwaited) onLate(isOk);
			return isOk ? true : tostring(why);
		});
		isAwaited = false;
		const wasFailing = this.isFailing;
		this.isFailing = answer !== true;
		if (answer === true) return true;
		const why = answer ?? `no response within ${CALL_SECONDS} s`;
		const isRetryable = robloxErrorKind(why, platform.isStudio) === "retryable";
		const outlook = isRetryable ? "Baton keeps trying" : "it misses scores until each player's next visit";
		if (!wasFailing)
			logWarning(
				platform,
				"leaderboard_unavailable",
				`Baton: the leaderboard "${store.name}" cannot be written; ` +
					`${outlook}. Player data is not affected. Cause: ${why}`,
			);
		return !isRetryable;
	}

	private warnOfScore(what: string): void {
		warnOnce(
			this.platform,
			"score_invalid",
			`Baton: the function of the leaderboard "${this.store.name}" ${what}`,
			{},
			`scores of ${this.store.name}`,
		);
	}
}
