import { Platform } from "../platform/platform";
import { perPlatform } from "./perPlatform";
import { SHUTDOWN } from "./timing";

/** The fix in warnings of an edit or send that came too late in a shutdown. */
export const SHUTDOWN_CURE =
	"In BindToClose, wait for nothing but Baton's loads, reads, sends, saves and commits, and finish within 10 s";

/** A faster read came from a cache. It does not count, since a game may make one in every frame. */
const CACHED_SECONDS = 0.005;

type CallKind = "write" | "send" | "read";

/** Tracks the game's running calls, so that a shutdown can let the game continue after them (rule 7.4). */
export class GameCalls {
	/** True once a shutdown has begun. */
	public isClosing = false;
	/** True once a shutdown has stopped waiting for the game, and closes the drivers. */
	public isTooLate = false;
	/** The number of `onReleasing` handlers that are running. They may still edit lockless profiles (rule 7.5). */
	public releasingHandlers = 0;
	/** The threads that wait for a call. Weak, because a thread that the game cancels never returns from its call. */
	private readonly callers = setmetatable(new Map<thread, CallKind>(), { __mode: "k" });
	/**
	 * The threads that loaded, read or sent before the shutdown. They are not shutdown code, or a loop that polls would
	 * use up the time for the final saves.
	 */
	private readonly earlier = setmetatable(new Set<thread>(), { __mode: "k" });
	/** From when the game counts as idle, on the platform's clock. After a send, that can be in the future. */
	private idleAt = -math.huge;
	private readonly runningHandlers = new Array<() => void>();

	public constructor(private readonly platform: Platform) {}

	/** Runs a save, release or commit in this thread, and returns its result. Yields and throws if `call` does. */
	public track<R>(call: () => R): R {
		return this.run("write", call);
	}

	/** Like {@link track}, for a send. In shutdown code, it counts for `SHUTDOWN.afterSend` longer. */
	public trackSend<R>(call: () => R): R {
		return this.run("send", call);
	}

	/** Like {@link track}, for a load or read. It counts only in shutdown code. */
	public trackRead<R>(call: () => R): R {
		return this.run("read", call);
	}

	/** Returns the seconds since the last call ended, or 0 while one counts as running. Does not yield. */
	public idleSeconds(): number {
		return this.isRunning() ? 0 : math.max(0, this.platform.clock() - this.idleAt);
	}

	/** Calls `handler` once, at the end of the first frame in which a call is running. Does not yield. */
	public onceRunning(handler: () => void): void {
		this.runningHandlers.push(handler);
		this.deferHandlers();
	}

	private run<R>(kind: CallKind, call: () => R): R {
		const { clock } = this.platform;
		const [caller, since] = [coroutine.running(), clock()];
		if (kind !== "write") this.noteIfEarlier(caller);
		this.callers.set(caller, kind);
		this.deferHandlers();
		const [isOk, result] = pcall(call);
		this.callers.delete(caller);
		const isShutdownCode = this.isShutdownCode(caller);
		if (kind !== "read" || (isShutdownCode && clock() - since > CACHED_SECONDS))
			this.idleAt = math.max(this.idleAt, clock() + (kind === "send" && isShutdownCode ? SHUTDOWN.afterSend : 0));
		return isOk ? result : error(result, 0);
	}

	private noteIfEarlier(caller: thread): void {
		if (this.isClosing || this.earlier.has(caller)) return;
		// Decide in the next frame, because Roblox may start the game's `BindToClose` callback before Baton's.
		this.platform.task.delay(0, () => {
			if (!this.isClosing) this.earlier.add(caller);
		});
	}

	private isShutdownCode(caller: thread): boolean {
		return this.isClosing && !this.earlier.has(caller);
	}

	private isRunning(): boolean {
		for (const [caller, kind] of this.callers)
			if (coroutine.status(caller) !== "dead" && (kind !== "read" || this.isShutdownCode(caller))) return true;
		return false;
	}

	private deferHandlers(): void {
		const { runningHandlers: handlers } = this;
		if (handlers.isEmpty()) return;
		this.platform.task.defer(() => {
			if (this.isRunning()) while (!handlers.isEmpty()) handlers.shift()!();
		});
	}
}

/** Returns the server's only instance. */
export const gameCallsOf = perPlatform((platform) => new GameCalls(platform));
