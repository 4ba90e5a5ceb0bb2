import { Platform } from "../../platform/platform";
import { Waiter } from "../waiter";
import { Worker } from "./worker";

/**
 * Coalesces concurrent calls of a yielding function. Callers that arrive during a run share the next run, because the
 * current one may have started too early to see their changes.
 */
export class SharedCall<R extends defined> {
	private next?: Waiter<() => R>;
	private readonly worker: Worker;

	public constructor(
		private readonly platform: Platform,
		private readonly call: () => R,
	) {
		this.worker = new Worker(platform, () => this.turn());
	}

	/** Yields for the result of a run that starts after this call. Rethrows its error. */
	public ask(): R {
		const asked = this.next ?? new Waiter<() => R>(this.platform);
		this.next = asked;
		this.worker.start();
		return asked.wait()!();
	}

	private turn(): boolean {
		const asked = this.next;
		if (asked === undefined) return false;
		this.next = undefined;
		const [isOk, result] = pcall(this.call);
		asked.resolve(() => (isOk ? result : error(result, 0)));
		return true;
	}
}
