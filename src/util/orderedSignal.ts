import { TaskLibrary } from "../platform/platform";
import { findRun, FunctionRun, running } from "./functionRun";
import { Listener, notify, Signal } from "./signal";

/** An event that one listener has yet to hear. */
interface Delivery<T extends Array<unknown>> {
	readonly listener: Listener<T>;
	readonly args: T;
	/** The run that caused the event, if any. */
	readonly run: FunctionRun | false;
}

/** The pending deliveries, oldest first. Several signals can share one queue. */
export type EventQueue<T extends Array<unknown>> = Array<Delivery<T>>;

/**
 * A signal whose listeners all hear its events in order, even if one of them causes the next event. No method yields.
 */
export class OrderedSignal<T extends Array<unknown>> extends Signal<T> {
	public constructor(
		taskLibrary: TaskLibrary,
		private readonly queue: EventQueue<T> = [],
	) {
		super(taskLibrary);
	}

	/** Queues an event for the listeners that are connected now. */
	public enqueue(...args: T): void {
		for (const listener of this.listeners) this.queue.push({ listener, args, run: running.run });
	}

	/**
	 * Delivers the queued events. Called from a listener, it first finishes the current event. That listener hears its
	 * own event at once, since one that guards its edit with a flag would otherwise repeat the edit forever.
	 */
	public deliver(): void {
		const { queue } = this;
		while (!queue.isEmpty()) {
			const index = running.run ? this.nextInRun() : 0;
			if (index === -1) return;
			const { listener, args, run } = queue.remove(index)!;
			if (run === false || findRun(run, ({ failure }) => failure === "undone") === undefined)
				notify(this.taskLibrary, listener, ...args);
		}
	}

	/**
	 * Returns the index of the first delivery that may happen inside the running function, or -1. A listener that has
	 * yet to hear an older event must wait, or a rollback of the function would undo its reaction to that event.
	 */
	private nextInRun(): number {
		const current = findRun(running.run, ({ role }) => role !== "listener");
		const waiting = new Set<Listener<T>>();
		return this.queue.findIndex(({ listener, run }) => {
			if (findRun(run, (each) => each === current) === undefined) waiting.add(listener);
			return !waiting.has(listener);
		});
	}
}
