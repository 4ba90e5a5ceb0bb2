import { Platform } from "../platform/platform";
import { HintMessage } from "./wire";

/** Seconds before each repetition of a hint that has not been acknowledged. */
const PAUSES = [3, 7, 20, 60];

/**
 * Repeats hints, which tell a lock's holder about new inbox messages, until they are acknowledged. After a lost hint,
 * the holder would find the messages only with its next save.
 *
 * Invariant: only the newest hint for each lock is repeated.
 */
export class HintSender {
	/** For each lock token, the sequence number of its newest hint that the holder has not acknowledged. */
	private readonly pending = new Map<string, number>();
	private count = 0;

	public constructor(
		private readonly platform: Pick<Platform, "task">,
		private readonly publish: (holder: string, hint: HintMessage) => void,
	) {}

	/**
	 * Sends a hint. `replyTo` is this server's JobId if it can receive an acknowledgement. Without it, the hint is
	 * repeated once. Yields until the first message is sent or has failed.
	 */
	public send(holder: string, hint: HintMessage, replyTo: string | undefined): void {
		const { pending, platform } = this;
		const number = ++this.count;
		const numbered = replyTo !== undefined ? { ...hint, A: replyTo, N: number } : hint;
		pending.set(hint.L, number);
		this.publish(holder, numbered);
		platform.task.spawn(() => {
			for (const pause of replyTo !== undefined ? PAUSES : [PAUSES[0]]) {
				platform.task.wait(pause);
				if (pending.get(hint.L) !== number) return;
				this.publish(holder, numbered);
			}
			this.settle(hint.L, number);
		});
	}

	/** Stops repeating hint `number`. A newer hint for the same lock is not affected. Does not yield. */
	public settle(token: string, number: number): void {
		if (this.pending.get(token) === number) this.pending.delete(token);
	}

	/** Ends all repetitions. Does not yield. */
	public stop(): void {
		this.pending.clear();
	}
}
