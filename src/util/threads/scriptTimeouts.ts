import { Platform } from "../../platform/platform";
import { warnOnce } from "../diagnostics/warnings";
import { perPlatform } from "../perPlatform";
import { TIMEOUT_CHECK_SECONDS } from "./restartable";

/** The error of a call that a script timeout has interrupted. */
export const TIMEOUT_ERROR = "Baton: a script timeout interrupted this call";

/** Baton stops repeating a game's function after this many timeouts. One may be due to other code in its thread. */
export const MAX_TIMEOUTS = 2;

/** How the body of {@link withCleanup} has ended. */
export type BodyResult<R> = { readonly ok: true; readonly value: R } | { readonly ok: false; readonly thrown: unknown };

interface Cleanup {
	readonly thread: thread;
	readonly run: (result: BodyResult<never>) => void;
}

/** Warns once per server that a timeout has interrupted `what`. Does not yield. */
export function warnOfTimeout(platform: Platform, what: string): void {
	const fix = "Limit the loop that Roblox's error names, especially if a client sets its length";
	warnOnce(platform, "script_timeout", `Baton: a script timeout interrupted ${what}. ${fix}`);
}

/**
 * Finishes the work that Roblox's "Script timeout" has interrupted. That error ends the looping thread and all threads
 * that have resumed it: `pcall` returns, but the next call throws again. No method yields. That behaviour is known from
 * Studio, and is not documented for live servers.
 *
 * A 1 s timer, which runs only during such work, finds the runs and cleanups whose thread is dead. Events can come
 * before that timer, so edits, commits, writes and releases first call `repairIfTimedOut`.
 *
 * - Work that several players share, such as scans, the scheduler and the shutdown, starts again in a new thread
 *   (`restartable`). The shutdown binds a second callback that only waits, since Roblox ends a server once no callback
 *   is running.
 * - A timeout in a deferred thread of any script also ends the deferred threads that follow it, and Roblox starts none
 *   that is nested over 80 deep. So Baton defers work with `deferWithFallback` (rule E30), and lint rejects a plain
 *   `defer`.
 * - A loop must not freeze the server again and again. So `decide` and a batch of messages are not retried after a
 *   timeout, and a `Worker`, a lockless update and `OnSave` in scans only once.
 * - Undoing a commit's function also undoes direct writes to any drop-in's `Data` between the timeout and the repair.
 *
 * Invariant (rule E29): a dead thread counts as one that threw, and nothing is done for a thread that is alive.
 */
export class ScriptTimeouts {
	/** The cleanups whose body has not returned, oldest first. */
	public readonly cleanups = new Array<Cleanup>();
	/** Set by `runFunction`. Fails the game's interrupted functions, and returns true if there were any. */
	public endDeadRuns?: () => boolean;
	public isWatching = false;

	public constructor(private readonly platform: Platform) {}

	/** Schedules {@link repair}. Call this before work that a timeout could interrupt. */
	public watch(): void {
		if (this.isWatching) return;
		this.platform.task.delay(TIMEOUT_CHECK_SECONDS, () => {
			this.isWatching = false;
			if (!this.cleanups.isEmpty()) this.watch();
			this.repair();
		});
		this.isWatching = true;
	}

	/** Fails the functions and starts the cleanups whose thread has died, innermost first. */
	public repair(): void {
		const { platform, cleanups } = this;
		const hasWarned = this.endDeadRuns?.();
		const dead = cleanups.filter(({ thread }) => coroutine.status(thread) === "dead");
		if (!hasWarned && !dead.isEmpty())
			warnOfTimeout(platform, "a listener, or code that ran after a call of Baton");
		while (!dead.isEmpty()) {
			// A cleanup can run the game's listeners, whose edits may have started the remaining ones.
			const index = cleanups.indexOf(dead.pop()!);
			if (index !== -1) platform.task.spawn(cleanups.remove(index)!.run, { ok: false, thrown: TIMEOUT_ERROR });
		}
	}
}

/** Returns the server's only instance. */
export const scriptTimeoutsOf = perPlatform((platform) => new ScriptTimeouts(platform));

/**
 * Runs `body`, and then `cleanUp` however it ends. After a script timeout, `cleanUp` runs later and in a new thread.
 * `body` may yield only in a thread of Baton's own, since a thread that the game cancels is dead too.
 */
export function withCleanup<R>(
	platform: Platform,
	body: () => R,
	cleanUp: (bodyResult: BodyResult<R>) => void,
): BodyResult<R> {
	const timeouts = scriptTimeoutsOf(platform);
	const own: Cleanup = { thread: coroutine.running(), run: cleanUp };
	timeouts.watch();
	timeouts.cleanups.push(own);
	const [isOk, result] = pcall(body);
	// After a timeout, the first call here throws and so leaves the cleanup in the list.
	timeouts.cleanups.remove(timeouts.cleanups.indexOf(own));
	const bodyResult: BodyResult<R> = isOk ? { ok: true, value: result } : { ok: false, thrown: result };
	cleanUp(bodyResult);
	return bodyResult;
}

/** Returns the value of a body, or rethrows its error. */
export function unwrapResult<R>(result: BodyResult<R>): R {
	return result.ok ? result.value : error(result.thrown, 0);
}

/** `isInterrupted` is true if an earlier step has failed, so that the caller of {@link runSteps} will not continue. */
export type CleanupStep = (isInterrupted: boolean) => void;

/** Removes and runs `steps` in order, even if one throws or times out. They must not yield. Rethrows their errors. */
export function runSteps(platform: Platform, steps: Array<CleanupStep>, isInterrupted = false): void {
	const runNext = (): void => steps.shift()!(isInterrupted);
	while (!steps.isEmpty())
		unwrapResult(withCleanup(platform, runNext, ({ ok }) => ok || runSteps(platform, steps, true)));
}
