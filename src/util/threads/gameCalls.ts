import { Platform } from "../../platform/platform";
import { perPlatform } from "../perPlatform";
import { SHUTDOWN } from "../timing";
import { deferWithFallback } from "./defer";

/** The fix in warnings of an edit or send that came too late in a shutdown. The caller may be an ordinary loop. */
export const SHUTDOWN_CURE =
	"If a loop made this call, end it once profile.active is false. If your own shutdown code did, let that wait for " +
	"nothing but Baton's loads, reads, sends, saves and commits, and finish within 10 s";

/** A faster load or read made no request. It does not count, since a game may make one in every frame. */
const CACHED_SECONDS = 0.005;
/** Even an empty server's budget regains this many requests in time for the final writes. */
const REFILLED_REQUESTS = 10;
/** Until loads and reads have made this many requests, they share a low budget equally with the reserve. */
const SHARED_REQUESTS = 36;

/** A `write` is a save, release or commit. A shutdown waits for a `load` or `read` only in the game's shutdown code. */
type CallKind = "write" | "send" | "load" | "read";

const isWriting = (kind: CallKind): boolean => kind === "write" || kind === "send";

/** Tracks the game's running calls, so that a shutdown can let the game continue after them (rule 7.4). */
export class GameCalls {
	/** Set once a shutdown has begun. See `RequestBudget.coversReleases` and `DriverParts.finalWrites`. */
	public shutdown?: { readonly coversReleases: (spare: number) => boolean; readonly finalWrites: () => number };
	/** True once a shutdown has stopped waiting for the game, and closes the drivers. */
	public isTooLate = false;
	/** The number of `onReleasing` handlers that are running. They may still edit lockless profiles (rule 7.5). */
	public releasingHandlers = 0;
	/** How many messages and commits the game has begun. Each may have a part outside this server's sessions. */
	public outgoing = 0;
	/** The threads that wait for a call. Weak, because a thread that the game cancels never returns from its call. */
	private readonly callers = setmetatable(new Map<thread, CallKind>(), { __mode: "k" });
	/**
	 * The threads that loaded, read or sent before the shutdown. They are not shutdown code, or a loop that polls would
	 * use up the time for the final saves.
	 */
	private readonly earlier = setmetatable(new Set<thread>(), { __mode: "k" });
	/** From when the game counts as idle, on the platform's clock. After a send or load, that can be in the future. */
	private idleAt = -math.huge;
	/** The requests of shutdown code's loads and reads so far. A load counts twice, since it needs a release. */
	private lookupRequests = 0;
	private readonly writingHandlers = new Array<() => void>();

	public constructor(private readonly platform: Platform) {}

	/** Runs `call` in this thread, and returns its result. Yields if `call` does. Rethrows its errors. */
	public track<R>(call: () => R, kind: CallKind = "write"): R {
		const { clock } = this.platform;
		const [caller, since] = [coroutine.running(), clock()];
		if (kind === "send") this.outgoing += 1;
		if (kind !== "write") this.noteIfEarlier(caller);
		this.callers.set(caller, kind);
		this.deferHandlers();
		const requests = isWriting(kind) || !this.isShutdownCode(caller) ? 0 : kind === "load" ? 2 : 1;
		this.lookupRequests += requests;
		const [isOk, result] = pcall(call);
		const isCached = clock() - since <= CACHED_SECONDS;
		if (isCached) this.lookupRequests -= requests;
		this.callers.delete(caller);
		if (this.counts(caller, kind) && (isWriting(kind) || !isCached)) {
			const mayBePolled = (kind === "send" || kind === "load") && this.isShutdownCode(caller);
			this.idleAt = math.max(this.idleAt, clock() + (mayBePolled ? SHUTDOWN.polling : 0));
		}
		return isOk ? result : error(result, 0);
	}

	/** Returns the seconds since the last call ended, or 0 while one counts as running. Does not yield. */
	public idleSeconds(): number {
		if (this.running().some(([caller, kind]) => this.counts(caller, kind))) return 0;
		return math.max(0, this.platform.clock() - this.idleAt);
	}

	/** Calls `handler` once, at the end of the first frame in which a write or send is running. Does not yield. */
	public onceWriting(handler: () => void): void {
		this.writingHandlers.push(handler);
		this.deferHandlers();
	}

	/** Returns the requests that loads and reads must leave at a shutdown, besides the releases. Does not yield. */
	public reservedRequests(): number {
		const needed = math.max(0, (this.shutdown?.finalWrites() ?? 0) - REFILLED_REQUESTS);
		// Many final handlers write nothing, and the whole reserve could reject an edit that follows a few reads.
		return this.lookupRequests < SHARED_REQUESTS ? math.min(needed, this.lookupRequests) : needed;
	}

	/** Returns true if a shutdown waits for this call. Reads must leave the request budget for the final writes. */
	private counts(caller: thread, kind: CallKind): boolean {
		if (isWriting(kind)) return true;
		return (
			this.isShutdownCode(caller) && (kind === "load" || this.shutdown!.coversReleases(this.reservedRequests()))
		);
	}

	private noteIfEarlier(caller: thread): void {
		if (this.shutdown !== undefined || this.earlier.has(caller)) return;
		// Decide in the next frame, because Roblox may start the game's `BindToClose` callback before Baton's.
		this.platform.task.delay(0, () => {
			if (this.shutdown === undefined) this.earlier.add(caller);
		});
	}

	private isShutdownCode(caller: thread): boolean {
		return this.shutdown !== undefined && !this.earlier.has(caller);
	}

	private running(): Array<[thread, CallKind]> {
		return [...this.callers].filter(([caller]) => coroutine.status(caller) !== "dead");
	}

	private deferHandlers(): void {
		const { writingHandlers: handlers } = this;
		if (handlers.isEmpty()) return;
		deferWithFallback(this.platform.task, () => {
			if (this.running().some(([, kind]) => isWriting(kind))) while (!handlers.isEmpty()) handlers.shift()!();
		});
	}
}

/** Returns the server's only instance. */
export const gameCallsOf = perPlatform((platform) => new GameCalls(platform));
