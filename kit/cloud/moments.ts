import { DelayStage } from "./faults";
import { Scheduler } from "./scheduler";
import { TraceCall } from "./trace";

/** Identifies a call, or the delivery of a message to one server. */
export type MomentCall = Pick<TraceCall, "server" | "service" | "op" | "store" | "key">;

/** Lets a test control when each stage of a call runs, instead of the simulated latency. */
export interface MomentGate {
	/** Returns true to take over running `action`, or false to use the normal latency. Must not yield. */
	readonly hold: (call: MomentCall, stage: DelayStage, action: () => void) => boolean;
}

/** Schedules the stages of calls and the deliveries of messages, by latency or through a gate. */
export class Moments {
	public gate?: MomentGate;

	public constructor(private readonly scheduler: Scheduler) {}

	/** Runs `action` after `seconds`, or when the gate says so. */
	public after(call: MomentCall, stage: DelayStage, seconds: number, action: () => void): void {
		if (this.gate?.hold(call, stage, action) !== true) this.scheduler.after(seconds, action);
	}
}
