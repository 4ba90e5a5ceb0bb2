import { TaskLibrary } from "../../src/internal";

interface Due {
	readonly at: number;
	readonly thread: thread;
	readonly args: ReadonlyArray<unknown>;
}

type Target = thread | Callback;

/** Roblox's `task` over a real clock. */
export class Threads implements TaskLibrary {
	/** Sorted by due time, then by scheduling order. */
	private due = new Array<Due>();

	/** `onError` receives the uncaught errors of threads. */
	public constructor(
		private readonly clock: () => number,
		private readonly onError: (text: string) => void,
	) {}

	public readonly spawn = ((target: Target, ...args: Array<unknown>): thread => {
		const started = threadOf(target);
		this.resume(started, args);
		return started;
	}) as TaskLibrary["spawn"];

	public readonly defer = ((target: Target, ...args: Array<unknown>): thread =>
		this.schedule(0, target, args)) as TaskLibrary["defer"];

	public readonly delay = ((seconds: number, target: Target, ...args: Array<unknown>): thread =>
		this.schedule(seconds, target, args)) as TaskLibrary["delay"];

	public readonly wait = (seconds = 0): number => {
		const since = this.clock();
		this.schedule(seconds, coroutine.running(), []);
		coroutine.yield();
		return this.clock() - since;
	};

	public readonly cancel = (target: thread): void => {
		this.due = this.due.filter(({ thread: each }) => each !== target);
		if (coroutine.status(target) === "suspended") coroutine.close(target);
	};

	public resume(target: thread, args: ReadonlyArray<unknown>): void {
		if (coroutine.status(target) !== "suspended") return;
		const [isOk, cause] = coroutine.resume(target, ...args);
		if (!isOk) this.onError(`${tostring(cause)}\n${debug.traceback(target)}`);
	}

	/** Runs all threads that are due. Returns the seconds until the next one. */
	public run(): number {
		for (;;) {
			const first = this.due[0] as Due | undefined;
			if (first === undefined) return math.huge;
			const left = first.at - this.clock();
			if (left > 0) return left;
			this.due.shift();
			this.resume(first.thread, first.args);
		}
	}

	private schedule(seconds: number, target: Target, args: ReadonlyArray<unknown>): thread {
		const later = threadOf(target);
		const at = this.clock() + seconds;
		let place = this.due.size();
		while (place > 0 && this.due[place - 1].at > at) place -= 1;
		this.due.insert(place, { at, thread: later, args });
		return later;
	}
}

function threadOf(target: Target): thread {
	return typeIs(target, "thread") ? target : coroutine.create(target);
}
