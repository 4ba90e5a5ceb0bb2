import { TaskLibrary } from "../platform/platform";
import { Listener, notify, Signal } from "../util/signal";
import { findRun, FunctionRun, isUndone, running, withoutEffect } from "./functionRun";
import { deliverLater, events } from "./pendingEvents";

/** One call of a listener. */
interface Call {
	readonly listener: object;
	/** The call whose edit has caused this event, if any. */
	readonly cause: Call | undefined;
	hasCausedEvent?: boolean;
	/** Another listener's edit that this one has heard during this call and not reacted to, perhaps due to its flag. */
	missed?: Call;
	/** The data of the last event that the listener has heard during this call. */
	latest?: unknown;
}

/** An event that one listener has yet to hear. */
interface Delivery<T extends Array<unknown>> extends Call {
	readonly listener: Listener<T>;
	readonly args: T;
	/** The run that caused the event, if any. */
	readonly run: FunctionRun | false;
	/** The cached result of {@link isOwn}. */
	isOwn?: true;
}

/** The progress of a search for the next delivery. Starting anew for each one would take quadratic time. */
interface Search {
	/** The search is outdated once either of these has changed. */
	readonly revision: number;
	readonly run: FunctionRun | false;
	/** The listeners that must wait. All deliveries before `index` are theirs. */
	readonly waiting: Set<object>;
	index: number;
	/** For each running listener, the number of queued events that it has caused itself. */
	readonly ownEvents: Map<object, number>;
}

/** The pending deliveries, oldest first. Several signals can share one queue. */
export type EventQueue<T extends Array<unknown>> = Array<Delivery<T>>;

/** The calls that have neither returned nor yielded, innermost last. */
const calls = new Array<Call>();
/** The thread that has made the outermost of {@link calls}. */
let outermostCaller: thread | undefined;
/** Increases whenever a delivery is queued, or a call of `deliver` begins. */
let revision = 0;

/**
 * Returns the number of running calls. A script timeout in a listener ends them all (rule E29). If they still counted,
 * their listeners' next events would be deferred forever.
 */
function runningCalls(): number {
	if (!calls.isEmpty() && coroutine.status(outermostCaller!) === "dead") calls.clear();
	return calls.size();
}

/** Returns the listener's outermost running call, if any. */
function callOf(listener: object): Call | undefined {
	return calls.find((call) => call.listener === listener);
}

/** Returns true if the listener has caused this event itself, directly or through other listeners. */
function isOwn({ listener, cause }: Call): boolean {
	while (cause !== undefined && cause.listener !== listener) cause = cause.cause;
	return cause !== undefined;
}

/**
 * The signal `onChanged`. All listeners hear its events in order, even if one of them causes the next event.
 *
 * A listener may guard its edits with a re-entrancy flag, and ignore events meanwhile. So it hears its own edits at
 * once, or it would repeat them forever, and other listeners' edits once it has returned. If the order forces one of
 * those on it earlier and it does not react, it gets one more event afterwards, with the latest data as both
 * arguments. No method yields.
 */
export class OrderedSignal<T extends Array<unknown>> extends Signal<T> {
	public constructor(
		taskLibrary: TaskLibrary,
		private readonly queue: EventQueue<T> = [],
	) {
		super(taskLibrary);
	}

	/** Queues an event for the listeners that are connected now. A rollback of `run` discards it. */
	public enqueue(run: FunctionRun | false, args: T): void {
		const cause = calls[runningCalls() - 1] as Call | undefined;
		if (cause !== undefined) cause.hasCausedEvent = true;
		for (const listener of this.listeners) if (listener.connected) this.push({ listener, args, run, cause });
	}

	/** Delivers the queued events. Called from a listener, it first finishes the current event. */
	public deliver(): void {
		const { queue } = this;
		const depth = runningCalls();
		let search: Search | undefined;
		revision += 1;
		while (!queue.isEmpty()) {
			if (search === undefined || search.revision !== revision || search.run !== running.run)
				search = running.run || depth > 0 ? this.newSearch() : undefined;
			const index = search !== undefined ? this.nextIndex(search) : 0;
			if (index === -1) return deliverLater(this.taskLibrary, this);
			const delivery = queue.remove(index)!;
			const { listener, args, run } = delivery;
			if (run !== false && isUndone(run)) continue;
			const outer = depth > 0 ? callOf(listener) : undefined;
			if (outer !== undefined) outer.latest = args[0];
			if (depth === 0) outermostCaller = coroutine.running();
			calls.push(delivery);
			const { aroundListener } = running;
			running.aroundListener = running.run;
			if (run !== false && events.mode === "muted") this.notifyOfUndo(run, delivery);
			else notify(this.taskLibrary, listener, ...args);
			running.aroundListener = aroundListener;
			// A stack overflow in an endless listener skips this line, so also drop the deeper calls.
			while (calls.size() > depth) calls.pop();
			if (outer !== undefined && !delivery.hasCausedEvent && !delivery.isOwn) outer.missed = delivery;
			if (delivery.missed !== undefined) this.catchUp(delivery);
		}
	}

	private push(delivery: Delivery<T>): void {
		if (delivery.cause !== undefined && isOwn(delivery)) delivery.isOwn = true;
		revision += 1;
		this.queue.push(delivery);
	}

	/** Undoes the listener's edits before the next one runs, which might copy them out of `profile.data`. */
	private notifyOfUndo({ platform }: FunctionRun, { listener, args }: Delivery<T>): void {
		withoutEffect(platform, () => notify(this.taskLibrary, listener, ...args));
	}

	private catchUp({ listener, latest, missed }: Delivery<T>): void {
		if (this.queue.some((each) => each.listener === listener && !isUndone(each.run))) return;
		this.push({ listener, args: [latest, latest] as T, run: running.run, cause: missed!.cause });
	}

	/**
	 * Returns the index of the first delivery that may happen inside the running function or listener, or -1. An event
	 * from before that function must wait, or a rollback of the function would undo the reaction to it.
	 */
	private nextIndex(search: Search): number {
		if (events.mode === "paused") return -1;
		const { queue } = this;
		const { waiting, ownEvents } = search;
		for (const index of $range(search.index, queue.size() - 1)) {
			const delivery = queue[index];
			const { listener, run } = delivery;
			search.index = index;
			if (run !== false && isUndone(run)) return index;
			if (waiting.has(listener)) continue;
			const count = ownEvents.get(listener);
			if (count === 0 || (running.run && findRun(run, (each) => each === running.run) === undefined)) {
				waiting.add(listener);
				continue;
			}
			if (count !== undefined && delivery.isOwn) ownEvents.set(listener, count - 1);
			return index;
		}
		return -1;
	}

	private newSearch(): Search {
		const ownEvents = new Map<object, number>();
		for (const { listener } of calls) ownEvents.set(listener, 0);
		for (const each of this.queue) {
			const count = each.isOwn && ownEvents.get(each.listener);
			if (count !== undefined && !isUndone(each.run)) ownEvents.set(each.listener, count + 1);
		}
		return { revision, run: running.run, waiting: new Set(), index: 0, ownEvents };
	}
}
