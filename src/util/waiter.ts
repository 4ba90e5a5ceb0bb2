import { Platform } from "../platform/platform";
import { runRestartable } from "./restartable";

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
		if (waiting.size() <= 1) return waiting.forEach(({ thread }) => wake(taskLibrary, thread));
		// A script timeout in one thread also ends this one, and must not leave the others waiting.
		let woken = 0;
		runRestartable(taskLibrary, () => {
			while (woken < waiting.size()) wake(taskLibrary, waiting[woken++].thread);
		});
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

/** A thread that was cancelled while it waited stays dead. */
function wake(taskLibrary: Platform["task"], sleeper: thread): void {
	if (coroutine.status(sleeper) === "suspended") taskLibrary.spawn(sleeper);
}
