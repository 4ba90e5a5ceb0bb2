import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { err, ok, Result } from "../result";
import { logWarning } from "../util/diagnostics/warnings";
import { withinSeconds } from "../util/threads/timeLimit";
import { Waiter } from "../util/waiter";
import { BoardStore, CALL_SECONDS, RankedUser } from "./boardStore";

/** Seconds from one read of a list to the next, whether it worked or not. */
const FRESH_SECONDS = 60;

type Places = Result<ReadonlyArray<RankedUser>>;

interface Read {
	readonly answer: Waiter<Places>;
	/** When the read started, on the platform's clock. */
	readonly at: number;
	/** A list that was read before its week ended is not the final one. */
	readonly weeksAgo: number;
}

/** Caches a leaderboard's top lists for a minute. While reads fail, it returns the last list that it read. */
export class TopCache {
	/** The latest read of each week's list. */
	private readonly reads = new Map<number, Read>();
	private readonly lists = new Map<number, ReadonlyArray<RankedUser>>();
	private isStale = false;

	public constructor(
		public readonly platform: Platform,
		private readonly store: BoardStore,
	) {}

	/** May yield. Errors: `roblox`. */
	public get(weeksAgo: number): Places {
		const { platform } = this;
		const week = this.store.week() - weeksAgo;
		const last = this.reads.get(week);
		if (last?.weeksAgo === weeksAgo && platform.clock() - last.at < FRESH_SECONDS) return last.answer.wait()!;
		// `top` offers only this week and the last, so drop the lists of earlier ones.
		for (const [old] of this.reads) if (old < this.store.week() - 1) this.forget(old);
		const answer = new Waiter<Places>(platform);
		this.reads.set(week, { answer, at: platform.clock(), weeksAgo });
		platform.task.spawn(() => answer.resolve(this.read(week)));
		return answer.wait()!;
	}

	private forget(week: number): void {
		this.reads.delete(week);
		this.lists.delete(week);
	}

	private read(week: number): Places {
		const { platform, store } = this;
		const [isOk, places] = pcall(() => withinSeconds(platform, CALL_SECONDS, () => store.top(week)));
		if (isOk && places !== undefined) {
			this.isStale = false;
			this.lists.set(week, places);
			return ok(places);
		}
		const why = isOk ? `no response within ${CALL_SECONDS} s` : places;
		const message = `Baton: the leaderboard "${store.name}" cannot be read: ${why}`;
		const older = this.lists.get(week);
		if (older === undefined) return err(new BatonError("roblox", message, { store: store.name, retryable: true }));
		if (!this.isStale)
			logWarning(platform, "leaderboard_unavailable", `${message}; top gives an older list until a read works`);
		this.isStale = true;
		return ok(older);
	}
}
