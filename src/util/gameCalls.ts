import { Platform } from "../platform/platform";
import { perPlatform } from "./perPlatform";

/** Tracks the game's running sends, saves and commits, so that a shutdown can let the game continue after them. */
export class GameCalls {
	/** The threads that wait for a call. Weak, because a thread that the game cancels never returns from its call. */
	private readonly callers = setmetatable(new Set<thread>(), { __mode: "k" });
	private endedAt = -math.huge;

	public constructor(private readonly clock: () => number) {}

	/** Runs `call` in this thread, and returns its result. Yields if `call` does. Rethrows its errors. */
	public track<R>(call: () => R): R {
		const caller = coroutine.running();
		this.callers.add(caller);
		const [isOk, result] = pcall(call);
		this.callers.delete(caller);
		this.endedAt = this.clock();
		return isOk ? result : error(result, 0);
	}

	/** Returns the seconds since the last call ended, or 0 while one is running. Does not yield. */
	public idleSeconds(): number {
		for (const caller of this.callers) if (coroutine.status(caller) !== "dead") return 0;
		return this.clock() - this.endedAt;
	}
}

/** Returns the server's only instance. */
export const gameCallsOf = perPlatform(({ clock }: Platform) => new GameCalls(clock));
