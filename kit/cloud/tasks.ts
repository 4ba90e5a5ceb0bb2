import { collectSince } from "./garbage";
import { EmulatedScript } from "./script";

/** The state that all runners of a world share. `current` is the one whose code is running. */
export interface Running {
	current: Runner | undefined;
	/** A real clock in seconds, for measuring the servers' CPU time. Without it, nothing is measured. */
	readonly cpuClock?: () => number;
	/** The size of the heap in KB when a server's own code last stopped. */
	heapKb: number;
	observer?: ThreadObserver;
}

/** Follows the threads of all servers. It must neither yield nor start threads. */
export interface ThreadObserver {
	/** The running code has made `thread`, has given an existing one to `task`, or is about to wait in it. */
	scheduled(thread: thread, isNew: boolean): void;
	/** `thread` is about to run. Calls nest when it resumes another thread. */
	enter(thread: thread): void;
	/** The thread that was entered last has yielded or ended. */
	leave(): void;
}

export type ThreadErrorHandler = (cause: unknown, traceback: string, thread?: thread) => void;

/**
 * Resumes the threads of one server. A dead server's threads are never resumed; a paused server's are held until it goes
 * on. An uncaught error goes to `onError` with the thread's traceback.
 */
export class Runner {
	public alive = true;
	public paused = false;
	/** How often a thread was started or resumed. */
	public steps = 0;
	/** The real seconds that this server's threads have run, excluding the emulator's work. */
	public cpuSeconds = 0;
	/** The longest real time between two yields. */
	public longestSeconds = 0;
	/** The kilobytes that its threads have allocated. It undercounts while the garbage collector runs. */
	public allocatedKb = 0;
	/** When the running thread started on the CPU clock, shifted forward by any `uncounted` time. */
	private countedFrom: number | undefined;
	private countedKb = 0;
	private stopAt: number | undefined;
	private stop: (() => void) | undefined;
	private held = new Array<() => void>();
	private readonly owners = new WeakMap<thread, EmulatedScript>();
	/** Owns every thread that no other script has made; it is never destroyed. */
	private readonly mainScript = new EmulatedScript();
	/** The owner of the thread that was resumed last and still runs. */
	private resumedScript = this.mainScript;

	public constructor(
		private readonly running: Running,
		private readonly onError: ThreadErrorHandler,
	) {}

	/** Whether the code that runs right now belongs to this server. */
	public isCurrent(): boolean {
		return this.running.current === this;
	}

	/** Returns the running script. A thread from `coroutine.create` is attributed to the script that resumes it. */
	public currentScript(): EmulatedScript {
		return this.owners.get(coroutine.running()) ?? this.resumedScript;
	}

	/** The thread that `task` runs for `target`. One that has no owner yet is the current script's. */
	public threadOf(target: thread | Callback): thread {
		const thread = typeIs(target, "thread") ? target : coroutine.create(target);
		if (!this.owners.has(thread)) this.owners.set(thread, this.currentScript());
		this.running.observer?.scheduled(thread, thread !== target);
		return thread;
	}

	/** Returns the running thread, which is about to wait for a timer or a service. */
	public waitingThread(): thread {
		const thread = coroutine.running();
		this.running.observer?.scheduled(thread, false);
		return thread;
	}

	/** Runs `action` as this server: now, or after the pause, or never when it is dead. */
	public act(action: () => void): void {
		if (!this.alive) return;
		if (this.paused) {
			this.held.push(action);
			return;
		}
		const outer = this.running.current;
		this.running.current = this;
		action();
		this.running.current = outer;
	}

	/** Resumes a suspended thread; a thread that has ended meanwhile is left alone. */
	public resume<T extends Array<unknown>>(thread: thread, ...args: T): void {
		if (!this.alive) return;
		if (this.paused) {
			this.held.push(() => this.resume(thread, ...args));
			return;
		}
		if (coroutine.status(thread) !== "suspended") return;
		const owner = this.owners.get(thread) ?? this.mainScript;
		if (owner.isDestroyed) return;
		this.steps += 1;
		const { running, resumedScript } = this;
		const outer = running.current;
		running.current = this;
		if (this.steps === this.stopAt) this.stop?.();
		else {
			const isCounting = running.cpuClock !== undefined && this.startCounting();
			this.resumedScript = owner;
			running.observer?.enter(thread);
			const [success, cause] = coroutine.resume(thread, ...args);
			running.observer?.leave();
			this.resumedScript = resumedScript;
			if (isCounting) this.longestSeconds = math.max(this.longestSeconds, this.stopCounting());
			if (!success) this.onError(cause, debug.traceback(thread), thread);
		}
		running.current = outer;
	}

	/** An error that the engine only writes to the output: the calling thread goes on. */
	public logError(message: string): void {
		if (this.alive) this.onError(message, debug.traceback(undefined, 2));
	}

	/** Runs `callback` in a thread of its own. */
	public start<T extends Array<unknown>>(callback: (...args: T) => void, ...args: T): thread {
		return this.startIn(this.mainScript, callback, ...args);
	}

	/** Like `start`, but the thread belongs to `owner`. */
	public startIn<T extends Array<unknown>>(
		owner: EmulatedScript,
		callback: (...args: T) => void,
		...args: T
	): thread {
		const thread = coroutine.create(callback);
		this.owners.set(thread, owner);
		this.running.observer?.scheduled(thread, true);
		this.resume(thread, ...args);
		return thread;
	}

	/** Runs `callback`, which must not yield, immediately in a new thread, even if the server is dead or paused. */
	public callNow<T>(callback: () => T): CallbackOutcome<T> {
		const outer = this.running.current;
		this.running.current = this;
		const thread = coroutine.create(callback);
		const isCounting = this.startCounting();
		const [success, value] = coroutine.resume(thread);
		if (isCounting) this.stopCounting();
		this.running.current = outer;
		if (!success) return { kind: "threw", cause: value, traceback: debug.traceback(thread) };
		if (coroutine.status(thread) === "dead") return { kind: "returned", value: value as T };
		coroutine.close(thread);
		return { kind: "yielded" };
	}

	/** Runs emulator code without counting it in the server's CPU time or allocations. `work` must not yield. */
	public uncounted<T>(work: () => T): T {
		const { cpuClock } = this.running;
		if (cpuClock === undefined || this.countedFrom === undefined) return work();
		const from = cpuClock();
		this.noteHeap();
		const result = work();
		collectSince(this.running.heapKb);
		this.countedKb = gcinfo();
		this.countedFrom += cpuClock() - from;
		return result;
	}

	/** Starts measuring. Returns false if that is disabled, or an enclosing thread is already being measured. */
	private startCounting(): boolean {
		const { cpuClock } = this.running;
		if (cpuClock === undefined || this.countedFrom !== undefined) return false;
		collectSince(this.running.heapKb);
		this.countedKb = gcinfo();
		this.countedFrom = cpuClock();
		return true;
	}

	private stopCounting(): number {
		const seconds = this.runningSeconds();
		this.noteHeap();
		this.cpuSeconds += seconds;
		this.countedFrom = undefined;
		return seconds;
	}

	private noteHeap(): void {
		this.running.heapKb = gcinfo();
		this.allocatedKb += math.max(0, this.running.heapKb - this.countedKb);
	}

	/** Real seconds since the thread that runs was resumed. */
	public runningSeconds(): number {
		return this.countedFrom === undefined ? 0 : this.running.cpuClock!() - this.countedFrom;
	}

	/** Calls `stop` instead of taking the `nth` step from now. */
	public stopBefore(nth: number, stop: () => void): void {
		this.stopAt = this.steps + nth;
		this.stop = stop;
	}

	/** Holds all resumptions until {@link goOn}. */
	public pause(): void {
		this.paused = true;
	}

	/** Ends a pause, and runs the held actions in order. */
	public goOn(): void {
		this.paused = false;
		const held = this.held;
		this.held = [];
		for (const action of held) this.act(action);
	}

	/** Ends all threads: none is resumed again. */
	public kill(): void {
		this.alive = false;
		this.held = [];
	}
}

/** The result of `Runner.callNow`. */
export type CallbackOutcome<T> =
	| { readonly kind: "returned"; readonly value: T }
	| { readonly kind: "threw"; readonly cause: unknown; readonly traceback: string }
	| { readonly kind: "yielded" };

/** Yields the running thread for good. */
export function sleepForever(): never {
	coroutine.yield();
	error("A thread was resumed during a call that never returns. Do not resume threads that wait for a service.", 0);
}
