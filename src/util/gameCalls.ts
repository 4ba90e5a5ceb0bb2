import { Platform } from "../platform/platform";
import { perPlatform } from "./perPlatform";

/** The fix in warnings of an edit or send that came too late in a shutdown. */
export const SHUTDOWN_CURE = "In BindToClose, wait for nothing but sends, saves and commits, and finish within 10 s";

/** Tracks the game's running sends, saves and commits, so that a shutdown can let the game continue after them. */
export class GameCalls {
	/** True once a shutdown has stopped waiting for the game, and closes the drivers. */
	public isTooLate = false;
	/** The number of `onReleasing` handlers that are running. They may still edit lockless profiles (rule 7.5). */
	public releasingHandlers = 0;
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
