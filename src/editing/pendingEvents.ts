import { TaskLibrary } from "../platform/platform";
import { deferWithFallback } from "../util/threads/defer";

/** A signal with a queue of `onChanged` events. */
interface Queueing {
	deliver(): void;
}

/**
 * - `paused`: a rollback is queueing its undo events. No listener runs until all profiles have queued theirs.
 * - `muted`: the listeners of those events are running, and their changes fire no events.
 */
type Mode = "live" | "paused" | "muted";

/** The state that all `onChanged` signals share. */
export const events = {
	mode: "live" as Mode,
	/** The signals that have events which could not be delivered yet. */
	pending: new Array<Queueing>(),
};

/** Makes `signal` try again at the next {@link deliverPending}, at the latest when this thread yields. */
export function deliverLater(taskLibrary: TaskLibrary, signal: Queueing): void {
	if (events.pending.includes(signal)) return;
	events.pending.push(signal);
	deferWithFallback(taskLibrary, deliverPending);
}

/**
 * Delivers the events that had to wait for a function of the game. Call this once that function's result is applied,
 * and before its call returns: the caller may be a listener that is about to clear its re-entrancy flag.
 */
export function deliverPending(): void {
	const { pending } = events;
	if (pending.isEmpty()) return;
	events.pending = [];
	for (const signal of pending) signal.deliver();
}
