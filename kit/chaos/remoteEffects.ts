import { ThreadObserver } from "../cloud/tasks";
import { History } from "./history";
import { Seat } from "./users";

/** Whether the calls of a remote have ever changed their caller's data in one game. */
export interface RemoteEffect {
	/** The name or path that the actions used. */
	readonly remote: string;
	readonly hasChanged: boolean;
}

interface Call {
	readonly remote: string;
	readonly seat: Seat;
}

/**
 * Finds out which remotes change their caller's data. It compares the data before and after each step of the threads
 * that a call has started, so passive income and other actions do not count, even while the handler yields.
 */
export class RemoteEffects implements ThreadObserver {
	private readonly hasChanged = new Map<string, boolean>();
	/** The call that made a thread, or false if none did. */
	private readonly makers = new WeakMap<thread, Call | false>();
	/** The call that last scheduled a thread of `coroutine.create`. Libraries reuse those for other work. */
	private readonly schedulers = new WeakMap<thread, Call | false>();
	/** For each thread that is being resumed, the call that was running before it. */
	private readonly outerCalls = new Array<Call | false>();
	private running: Call | false = false;
	/** The data of the running call's player when it last began to run. */
	private before?: History;

	/** `dataOf` must neither throw nor yield. */
	public constructor(private readonly dataOf: (seat: Seat) => object | undefined) {}

	/** Runs `deliver`, which may yield, as a player's call of `remote`. */
	public follow<T>(remote: string, seat: Seat, deliver: () => T): T {
		const [thread, call] = [coroutine.running(), { remote, seat }];
		if (!this.hasChanged.has(remote)) this.hasChanged.set(remote, false);
		// A RemoteFunction's handler runs in the action's own thread.
		this.makers.set(thread, call);
		this.switchTo(call);
		const result = deliver();
		this.makers.set(thread, false);
		this.switchTo(false);
		return result;
	}

	public all(): Array<RemoteEffect> {
		return [...this.hasChanged].map(([remote, hasChanged]) => ({ remote, hasChanged }));
	}

	public scheduled(thread: thread, isNew: boolean): void {
		if (isNew) this.makers.set(thread, this.running);
		else if (!this.makers.has(thread)) this.schedulers.set(thread, this.running);
	}

	public enter(thread: thread): void {
		this.outerCalls.push(this.running);
		this.switchTo(this.makers.get(thread) || this.schedulers.get(thread) || this.running);
	}

	public leave(): void {
		this.switchTo(this.outerCalls.pop() ?? false);
	}

	private switchTo(call: Call | false): void {
		const { running, before } = this;
		if (call === running) return;
		const after = running && before ? this.dataOf(running.seat) : undefined;
		// `note` throws for data with a cycle, which `DataWatch` reports.
		pcall(() => {
			if (running && after && !before!.note(after, 0).isEmpty()) this.hasChanged.set(running.remote, true);
		});
		[this.running, this.before] = [call, undefined];
		const data = call && !this.hasChanged.get(call.remote) ? this.dataOf(call.seat) : undefined;
		if (data) pcall(() => (this.before = new History(data)));
	}
}
