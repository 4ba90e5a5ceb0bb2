import { Platform } from "../platform/platform";
import { checkColon } from "../util/callStyle";
import { Signal } from "../util/signal";
import { Scheduler, SchedulerLike } from "../util/threads/scheduler";

/** Ends players' sessions. If several drivers end the same player's session, only the first call has an effect. */
export interface KernelSessions {
	/**
	 * Runs `endNow` in a new thread and returns true. Returns false without running it if this player's session has
	 * already ended. Does not yield.
	 */
	finish(player: Player, endNow: () => void): boolean;
}

/** Events of all drivers on a server. */
export interface KernelEvents {
	/** Fires when a trade has ended but the record `key` does not have its result yet. The next load writes it. */
	readonly transactionEnded: Signal<[key: string, unsettled: boolean]>;
}

/** Lets a game framework supply its own scheduler, sessions and events. Pass it to `driver.attach`. */
export interface Kernel {
	readonly scheduler: SchedulerLike;
	readonly sessions: KernelSessions;
	readonly events: KernelEvents;
}

class PlainSessions implements KernelSessions {
	// A weak set is safe here, because the code that ends a session holds the Player until PlayerRemoving.
	private readonly ended = new WeakSet<Player>();

	public constructor(private readonly platform: Platform) {}

	public finish(player: Player, endNow: () => void): boolean {
		checkColon(this, PlainSessions);
		if (this.ended.has(player)) return false;
		this.ended.add(player);
		this.platform.task.spawn(endNow);
		return true;
	}
}

/** Creates the kernel that Baton uses by default. Does not yield. */
export function plainKernel(platform: Platform): Kernel {
	return {
		scheduler: new Scheduler(platform),
		sessions: new PlainSessions(platform),
		events: { transactionEnded: new Signal(platform.task) },
	};
}
