/** Limits on events and deferred rounds at one virtual time, to detect loops that never wait. */
const MAX_EVENTS_AT_ONCE = 1000000;
const MAX_ROUNDS = 100000;

/** An event at a virtual time. Clear `action` to cancel it. */
export interface ScheduledEvent {
	readonly at: number;
	readonly order: number;
	action: (() => void) | undefined;
	/** The server that set this timer, for `dropDead`. */
	owner?: { readonly alive: boolean };
}

/**
 * The discrete-event scheduler: a virtual clock that jumps from event to event. Events of one moment run in the order
 * in which they were scheduled. A binary heap keeps the next event at the top.
 */
export class Scheduler {
	/** Virtual seconds since the start. */
	public now = 0;
	/** How many events have run. */
	public steps = 0;
	/** Called after each step, to observe the world. It must not yield or change anything. */
	public afterStep?: () => void;
	/** How many nested deferred calls of scripts have led to the code that runs. */
	private depth = 0;
	private readonly heap = new Array<ScheduledEvent>();
	private order = 0;
	private stepsThisMoment = 0;
	private deferred = new Array<() => void>();

	/** Runs `action` at the virtual time `at`, or now when that has passed. */
	public at(at: number, action: () => void, owner?: ScheduledEvent["owner"]): ScheduledEvent {
		this.order += 1;
		const event: ScheduledEvent = { at: math.max(at, this.now), order: this.order, action, owner };
		const due = event.at;
		const heap = this.heap;
		let index = heap.size();
		while (index > 0) {
			const parent = (index - 1) >> 1;
			const above = heap[parent];
			// Stop at equal times, since the newest event runs last.
			if (above.at <= due) break;
			heap[index] = above;
			index = parent;
		}
		heap[index] = event;
		return event;
	}

	/** Runs `action` after `seconds`. */
	public after(seconds: number, action: () => void): ScheduledEvent {
		return this.at(this.now + seconds, action);
	}

	/** Runs `action` at the end of the current resumption cycle, in order of the calls. */
	public defer(action: () => void): void {
		this.deferred.push(action);
	}

	/** Like `defer`, for scripts. Drops `action` and returns false if deferrals are nested more than `most` deep. */
	public deferNested(most: number, action: () => void): boolean {
		const depth = this.depth + 1;
		if (depth > most) return false;
		this.defer(() => {
			this.depth = depth;
			action();
			this.depth = 0;
		});
		return true;
	}

	/** Runs the next event and what it deferred; false when there is none. */
	public step(): boolean {
		// Code that runs between two steps, as a game's spec does, may have deferred something.
		if (this.deferred.size() > 0) {
			this.settle();
			this.afterStep?.();
			return true;
		}
		for (;;) {
			const event = this.pop();
			if (event === undefined) return false;
			const action = event.action;
			if (action !== undefined) {
				this.stepsThisMoment = event.at > this.now ? 0 : this.stepsThisMoment + 1;
				if (this.stepsThisMoment > MAX_EVENTS_AT_ONCE)
					error(
						`The virtual clock is stuck at ${this.now} s. Look for a loop that schedules work without any delay.`,
						0,
					);
				this.now = event.at;
				this.steps += 1;
				action();
				this.settle();
				this.afterStep?.();
				return true;
			}
		}
	}

	/** Runs everything that was deferred. */
	public settle(): void {
		let rounds = 0;
		while (this.deferred.size() > 0) {
			rounds += 1;
			if (rounds > MAX_ROUNDS)
				error(`Deferred calls keep deferring each other at ${this.now} s. Break the cycle with task.wait.`, 0);
			const batch = this.deferred;
			this.deferred = [];
			for (const action of batch) action();
		}
	}

	/** The time of the next event. */
	public nextAt(): number | undefined {
		if (this.deferred.size() > 0) return this.now;
		for (;;) {
			const event = this.heap[0];
			if (event === undefined || event.action !== undefined) return event?.at;
			this.pop();
		}
	}

	/** Cancels the timers of dead servers, which would keep those servers' data in memory. */
	public dropDead(): void {
		for (const event of this.heap) {
			if (event.owner?.alive === false) [event.action, event.owner] = [undefined, undefined];
		}
	}

	/** Advances the clock without running events. */
	public passTo(at: number): void {
		this.now = math.max(this.now, at);
	}

	private pop(): ScheduledEvent | undefined {
		const heap = this.heap;
		const top = heap[0];
		const last = heap.pop();
		if (last === undefined || last === top) return top;
		const { at, order } = last;
		const size = heap.size();
		let index = 0;
		// The comparisons are inlined, because this runs for every event of every spec.
		for (;;) {
			let child = index * 2 + 1;
			if (child >= size) break;
			let first = heap[child];
			if (child + 1 < size) {
				const other = heap[child + 1];
				if (other.at < first.at || (other.at === first.at && other.order < first.order)) {
					first = other;
					child += 1;
				}
			}
			if (first.at > at || (first.at === at && first.order > order)) break;
			heap[index] = first;
			index = child;
		}
		heap[index] = last;
		return top;
	}
}
