import { TaskLibrary } from "../platform/platform";
import { Listener, notify, Signal } from "./signal";

interface QueuedEvent<T extends Array<unknown>> {
	readonly listeners: ReadonlyArray<Listener<T>>;
	readonly args: T;
	/** The number of listeners that have had their turn. */
	delivered: number;
}

/** The events that have not reached all their listeners yet, oldest first. Several signals can share one queue. */
export type EventQueue<T extends Array<unknown>> = Array<QueuedEvent<T>>;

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
		this.queue.push({ listeners: this.listeners, args, delivered: 0 });
	}

	/**
	 * Delivers all queued events. Called from a listener, it first finishes the current event. It never leaves an event
	 * for later, since a listener that guards its own edit with a flag would then hear that edit and repeat it forever.
	 */
	public deliver(): void {
		const { queue } = this;
		while (!queue.isEmpty()) {
			const [event] = queue;
			const listener = event.listeners[event.delivered++] as Listener<T> | undefined;
			if (event.delivered >= event.listeners.size()) queue.shift();
			if (listener !== undefined) notify(this.taskLibrary, listener, ...event.args);
		}
	}
}
