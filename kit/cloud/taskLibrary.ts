import { TaskLibrary } from "../../src/platform/platform";
import { Scheduler } from "./scheduler";
import { Switches } from "./switches";
import { Runner, sleepForever } from "./tasks";

const FRAME = 1 / 60;

/** The engine's word for a thread that `task` will resume. */
type Scheduled = "deferred" | "delayed" | "waiting";

/** The first frame at or after `due` and after `now`, on a grid of 1/60 s that begins at `phase`. */
function frameAt(now: number, due: number, phase: number): number {
	const frame = math.ceil((due - phase) / FRAME - 1e-6);
	const earliest = math.floor((now - phase) / FRAME + 1e-6) + 1;
	return phase + math.max(frame, earliest) * FRAME;
}

/**
 * Returns the function that sets one server's timers. With `frames`, a timer fires on the first frame of 1/60 s at or
 * after it is due, as on Roblox; without, exactly when due.
 */
function createTimers(
	runner: Runner,
	scheduler: Scheduler,
	{ frames, engineRules }: Switches,
): (seconds: number, action: () => void) => void {
	const phase = scheduler.now;
	const dueAt = (seconds: number): number => {
		const due = scheduler.now + math.max(seconds, 0);
		return frames ? frameAt(scheduler.now, due, phase) : due;
	};
	if (!engineRules) return (seconds, action) => scheduler.at(dueAt(seconds), action, runner);
	const timersAt = new Map<number, Array<() => void>>();
	return (seconds, action) => {
		// The comparison is also false for NaN.
		const at = dueAt(seconds < math.huge ? seconds : 0);
		if (!timersAt.has(at)) {
			const timers = new Array<() => void>();
			timersAt.set(at, timers);
			// The scheduler runs deferred threads after each event, so a frame's timers share one.
			const fireAll = (): void => {
				timersAt.delete(at);
				for (const fire of timers) fire();
			};
			scheduler.at(at, fireAll, runner);
		}
		timersAt.get(at)!.push(action);
	};
}

/** Returns the `task` library of one server. */
export function createTaskLibrary(runner: Runner, scheduler: Scheduler, switches: Switches): TaskLibrary {
	const { deferDepth, engineRules } = switches;
	const setTimer = createTimers(runner, scheduler, switches);
	// This stays empty without `engineRules`.
	const scheduled = new WeakMap<thread, Scheduled>();
	const rejectScheduled = (call: string, thread: thread): void => {
		const state = scheduled.get(thread);
		if (state !== undefined && coroutine.status(thread) !== "dead")
			error(`Cannot call task.${call} on a thread that is already '${state}' in the task library`, 0);
	};
	/** Marks `thread` as scheduled, and returns the action that resumes it. */
	const schedule = (thread: thread, state: Scheduled, ...args: Array<unknown>): (() => void) => {
		if (!engineRules) return () => runner.resume(thread, ...args);
		scheduled.set(thread, state);
		const resume = (): void => {
			scheduled.delete(thread);
			runner.resume(thread, ...args);
		};
		return () => runner.act(resume);
	};
	// Stop the calling thread if its server died during the call.
	const stopIfDead = (): void => {
		if (!runner.alive && runner.isCurrent()) sleepForever();
	};
	return {
		spawn: (target, ...args) => {
			const thread = runner.threadOf(target);
			const status = coroutine.status(thread);
			if (engineRules && status !== "suspended") {
				if (select("#", ...args) > 0) error("cannot spawn non-suspended coroutine with arguments", 0);
				if (status !== "dead") runner.logError("cannot resume non-suspended coroutine");
			} else if (status === "dead") error("cannot resume dead coroutine", 2);
			rejectScheduled("spawn", thread);
			runner.resume(thread, ...args);
			stopIfDead();
			return thread;
		},
		defer: (target, ...args) => {
			const thread = runner.threadOf(target);
			rejectScheduled("defer", thread);
			if (!scheduler.deferNested(deferDepth, schedule(thread, "deferred", ...args))) {
				scheduled.delete(thread);
				runner.logError(`Maximum re-entrancy depth (${deferDepth}) exceeded calling task.defer`);
			}
			return thread;
		},
		delay: (seconds, target, ...args) => {
			const thread = runner.threadOf(target);
			rejectScheduled("delay", thread);
			setTimer(seconds, schedule(thread, "delayed", ...args));
			return thread;
		},
		wait: (seconds = 0) => {
			if (!coroutine.isyieldable()) error("thread is not yieldable", 0);
			const thread = runner.waitingThread();
			const start = scheduler.now;
			rejectScheduled("wait", thread);
			if (runner.alive) setTimer(seconds, schedule(thread, "waiting"));
			coroutine.yield();
			return scheduler.now - start;
		},
		cancel: (thread) => {
			const status = coroutine.status(thread);
			if (status === "dead") return;
			if (status !== "suspended") error(`cannot cancel thread: it is ${status}`, 2);
			coroutine.close(thread);
		},
	};
}
