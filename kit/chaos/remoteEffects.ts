import { ThreadObserver } from "../cloud/tasks";
import { isEditing } from "./gameServers";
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
	/** Compares with the data that the running call's player had when it last began to run. */
	private differs?: (later: object) => boolean;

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
		const { running, differs } = this;
		if (call === running) return;
		if (isEditing(((call || running) as Call).seat.on)) {
			// An edit has resumed this call's thread. Its effect cannot be read there, so it must not be reported as none.
			if (call) this.hasChanged.set(call.remote, true);
			return;
		}
		const after = running && differs ? this.dataOf(running.seat) : undefined;
		if (running && after && differs!(after)) this.hasChanged.set(running.remote, true);
		const before = call && !this.hasChanged.get(call.remote) ? this.dataOf(call.seat) : undefined;
		[this.running, this.differs] = [call, before && comparerOf(before)];
	}
}

/** Returns a function that tells whether later data differs from `data`. `DataWatch` reports data with a cycle. */
function comparerOf(data: object): (later: object) => boolean {
	// A driver's data never changes in place, so it needs no copy until it has been replaced.
	const isFrozen = table.isfrozen(data);
	const [, copy] = pcall(() => (isFrozen ? undefined : new History(data)));
	return (later) => {
		if (isFrozen && later === data) return false;
		const [isOk, changes] = pcall(() => (copy instanceof History ? copy : new History(data)).note(later, 0));
		return isOk && !changes.isEmpty();
	};
}
