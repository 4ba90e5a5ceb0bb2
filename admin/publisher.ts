import { BatonError, ConditionVariable, err, MessageDriver, ok, Platform, Result, Subscription } from "../src/internal";

/**
 * Notifies game servers from outside Roblox, where subscribing is impossible. Notifications are only an optimization:
 * servers would find the same changes in the records minutes later.
 */
export class Publisher implements Pick<MessageDriver, "publish" | "subscribe"> {
	/** The number of messages that could not be published. */
	public refused = 0;
	private open = 0;
	private readonly sent: ConditionVariable;

	public constructor(
		private readonly platform: Platform,
		private readonly send?: (topic: string, text: string) => boolean,
	) {
		this.sent = new ConditionVariable(platform);
	}

	/** Yields. Counts failures in {@link refused} instead of returning them, which would cause a warning. */
	public publish(topic: string, message: unknown): Result<undefined> {
		this.open += 1;
		// Open Cloud takes only texts. Servers read them as JSON.
		const isTaken = this.send?.(topic, this.platform.http.JSONEncode(message)) === true;
		if (!isTaken) this.refused += 1;
		this.open -= 1;
		this.sent.tell();
		return ok(undefined);
	}

	public subscribe(topic: string): Result<Subscription> {
		return err(new BatonError("unsupported", `Baton: nobody can listen to "${topic}" from outside of Roblox`));
	}

	/** Yields for up to `seconds` until no message is in flight. Returns true if all were published. */
	public waitUntilSent(seconds: number): boolean {
		this.sent.until(() => this.open === 0, this.platform.clock() + seconds);
		return this.open === 0 && this.refused === 0;
	}
}
