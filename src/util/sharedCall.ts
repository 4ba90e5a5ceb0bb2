import { Platform } from "../platform/platform";
import { Waiter } from "./waiter";
import { Worker } from "./worker";

/**
 * A call that yields, made for everybody who asks. Whoever asks while it runs gets the answer of one more run, which
 * all who ask meanwhile share: the run that is under way may have begun before what they ask about.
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

	/** Yields until a run has ended that began after this call. Throws what that throws. */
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
