import { Platform } from "../platform/platform";

/** A one-shot event with a value: any number of threads wait for it, each with its own time limit. */
export class Waiter<T> {
	/** Whether `resolve` was called. Only `resolve` changes it. */
	public resolved = false;
	private value?: T;
	private waiting?: Array<Waiting>;

	public constructor(private readonly platform: Pick<Platform, "task">) {}

	/** Yields until `resolve` has been called and returns its value, or returns undefined after `timeoutSeconds`. */
	public wait(timeoutSeconds?: number): T | undefined {
		if (this.resolved) return this.value;
		if (timeoutSeconds !== undefined && timeoutSeconds <= 0) return undefined;
		const mine: Waiting = { thread: coroutine.running() };
		if (this.waiting === undefined) this.waiting = [mine];
		else this.waiting.push(mine);
		if (timeoutSeconds !== undefined) this.wakeAfter(timeoutSeconds, mine);
		coroutine.yield();
		return this.value;
	}

	/** Wakes all waiting threads, in the order of waiting. Only the first value counts. Does not yield. */
	public resolve(value: T): void {
		if (this.resolved) return;
		this.resolved = true;
		this.value = value;
		const { waiting } = this;
		if (waiting === undefined) return;
		this.waiting = undefined;
		const { task: taskLibrary } = this.platform;
		for (const { timer } of waiting) {
			if (timer !== undefined) taskLibrary.cancel(timer);
		}
		wakeAll(taskLibrary, waiting);
	}

	private wakeAfter(seconds: number, sleeping: Waiting): void {
		const { task: taskLibrary } = this.platform;
		sleeping.timer = taskLibrary.delay(seconds, () => {
			sleeping.timer = undefined;
			this.waiting = this.waiting?.filter((other) => other !== sleeping);
			wake(taskLibrary, sleeping.thread);
		});
	}
}

interface Waiting {
	readonly thread: thread;
	timer?: thread;
}

/** Removes and wakes the threads. A script timeout in one also ends the caller, so a timer then wakes the rest. */
function wakeAll(taskLibrary: Platform["task"], waiting: Array<Waiting>): void {
	const timer = waiting.size() > 1 ? taskLibrary.delay(0, () => wakeAll(taskLibrary, waiting)) : undefined;
	while (!waiting.isEmpty()) wake(taskLibrary, waiting.shift()!.thread);
	if (timer !== undefined) taskLibrary.cancel(timer);
}

/** A thread that was cancelled while it waited stays dead. */
function wake(taskLibrary: Platform["task"], sleeper: thread): void {
	if (coroutine.status(sleeper) === "suspended") taskLibrary.spawn(sleeper);
}
