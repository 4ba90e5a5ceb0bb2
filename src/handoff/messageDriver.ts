import { BatonError } from "../errors";
import { Connection, Platform, ReceivedMessage } from "../platform/platform";
import { Result, err, ok } from "../result";
import { checkColon } from "../util/callStyle";
import { logWarning } from "../util/diagnostics/warnings";
import { errorText } from "../util/errorText";
import { inOwnThread } from "../util/threads/ownThread";
import { awaitPublishTurn } from "./publishPace";
import { callService, RetryOptions } from "./serviceCall";

/** A topic is at most 80 characters (MessagingService docs). */
const MAX_TOPIC_BYTES = 80;
/**
 * Roblox allows 1,024 bytes for a message. Its own envelope seems to count too (Open Cloud docs), so leave a margin.
 */
const MAX_MESSAGE_BYTES = 900;

/** The options of a {@link MessageDriver}. */
export interface MessageDriverOptions {
	/** How many times a failed call is retried. Default: 3. */
	readonly retries?: number;
	/** Seconds before the first retry. Each further pause is twice as long. Default: 1. */
	readonly retrySeconds?: number;
	/** Seconds after which a try times out. Default: 10. */
	readonly timeoutSeconds?: number;
	/** The most seconds that a message may wait for Roblox's rate limit before it fails. Default: 30. */
	readonly queueSeconds?: number;
}

/** One subscription of a {@link MessageDriver}. */
export interface Subscription {
	readonly topic: string;
	/** True until the subscription is disconnected. */
	readonly active: boolean;
	/** Ends the subscription: the callback is not called any more. Does not yield. */
	disconnect(): void;
}

/**
 * Wraps `MessagingService` with retries, timeouts and rate limiting. Messages can be lost, delayed, duplicated or
 * reordered, and a server also receives its own.
 */
export class MessageDriver {
	private readonly retry: RetryOptions;
	private readonly queueSeconds: number;
	private subscriptions: Array<OpenSubscription> = [];

	public constructor(
		private readonly platform: Platform,
		options: MessageDriverOptions = {},
	) {
		this.retry = {
			retries: options.retries ?? 3,
			retrySeconds: options.retrySeconds ?? 1,
			timeoutSeconds: options.timeoutSeconds ?? 10,
		};
		this.queueSeconds = options.queueSeconds ?? 30;
	}

	/**
	 * Sends `message`, at most 900 bytes as JSON, to all servers that subscribe to `topic`. Yields until Roblox has
	 * accepted it, not until it is delivered.
	 *
	 * Errors: `invalid_data` (nothing was sent), `roblox` (the message may still arrive).
	 */
	public publish(topic: string, message: unknown): Result<undefined> {
		checkColon(this, MessageDriver);
		const problem = topicProblem(topic) ?? this.messageProblem(message);
		if (problem !== undefined) {
			return err(
				new BatonError("invalid_data", `Baton: a message to topic "${topic}" was not sent: ${problem}.`),
			);
		}
		const answer = callService(
			this.platform,
			this.retry,
			() => this.platform.messaging.PublishAsync(topic, message),
			{
				before: () => this.awaitTurn(),
			},
		);
		return answer.success ? ok(undefined) : err(failure(`a publication to topic "${topic}"`, answer));
	}

	/**
	 * Calls `callback` for each message to `topic`, with the message and the Unix time at which it was sent. Yields until
	 * Roblox has made the subscription. Errors: `invalid_data`, `roblox`.
	 */
	public subscribe(topic: string, callback: (data: unknown, sent: number) => void): Result<Subscription> {
		checkColon(this, MessageDriver);
		const problem = topicProblem(topic);
		if (problem !== undefined) {
			return err(
				new BatonError("invalid_data", `Baton: this server did not subscribe to topic "${topic}": ${problem}.`),
			);
		}
		return inOwnThread(this.platform, () => this.open(topic, callback));
	}

	private open(topic: string, callback: (data: unknown, sent: number) => void): Result<Subscription> {
		const subscription = new OpenSubscription(topic, (message) => this.deliver(topic, callback, message));
		// A try that timed out can still succeed later, so every try passes its connection to the subscription.
		const answer = callService(this.platform, this.retry, () =>
			subscription.adopt(
				this.platform.messaging.SubscribeAsync(topic, (message) => subscription.receive(message)),
			),
		);
		if (!subscription.connected()) {
			subscription.disconnect();
			const reason = answer.success ? "disconnected" : answer.reason;
			return err(failure(`a subscription to topic "${topic}"`, { reason, attempts: answer.attempts }));
		}
		this.subscriptions = this.subscriptions.filter((other) => other.active);
		this.subscriptions.push(subscription);
		return ok(subscription);
	}

	/** Ends all subscriptions of this driver. Does not yield. */
	public disconnect(): void {
		checkColon(this, MessageDriver);
		for (const subscription of this.subscriptions) subscription.disconnect();
		this.subscriptions = [];
	}

	private awaitTurn(): string | undefined {
		if (awaitPublishTurn(this.platform, this.queueSeconds)) return undefined;
		return `this server's publications are queued for more than ${this.queueSeconds} s`;
	}

	private messageProblem(message: unknown): string | undefined {
		if (message === undefined) return "it is nil";
		const [success, text] = pcall(() => this.platform.http.JSONEncode(message));
		if (!success) return `it cannot be encoded as JSON (${text})`;
		const bytes = text.size();
		return bytes > MAX_MESSAGE_BYTES
			? `it is ${bytes} bytes as JSON, but the limit is ${MAX_MESSAGE_BYTES}`
			: undefined;
	}

	private deliver(topic: string, callback: (data: unknown, sent: number) => void, message: ReceivedMessage): void {
		const [success, problem] = pcall(callback, message.Data, message.Sent);
		if (!success)
			logWarning(
				this.platform,
				"background_error",
				`Baton: the callback of topic "${topic}" threw: ${errorText(problem)}`,
			);
	}
}

/** One subscription, which keeps at most one connection to Roblox however many tries succeed. */
class OpenSubscription implements Subscription {
	public active = true;
	private connection?: Connection;

	public constructor(
		public readonly topic: string,
		/** Dropped by {@link disconnect}, since it may capture an ended profile. */
		private deliver?: (message: ReceivedMessage) => void,
	) {}

	public receive(message: ReceivedMessage): void {
		this.deliver?.(message);
	}

	/** Keeps the first connection. Disconnects any further one, and one that arrives after {@link disconnect}. */
	public adopt(connection: Connection): void {
		if (this.active && this.connection === undefined) this.connection = connection;
		else connection.Disconnect();
	}

	public connected(): boolean {
		return this.connection !== undefined;
	}

	public disconnect(): void {
		checkColon(this, OpenSubscription);
		this.active = false;
		this.deliver = undefined;
		const connection = this.connection;
		this.connection = undefined;
		if (connection !== undefined) connection.Disconnect();
	}
}

function topicProblem(topic: string): string | undefined {
	const bytes = topic.size();
	if (bytes >= 1 && bytes <= MAX_TOPIC_BYTES) return undefined;
	return `a topic must have 1 to ${MAX_TOPIC_BYTES} bytes, not ${bytes}`;
}

function failure(what: string, answer: { readonly reason: string; readonly attempts: number }): BatonError {
	const message = `Baton: ${what} failed after ${answer.attempts} attempts: ${answer.reason}`;
	return new BatonError("roblox", message, { retryable: true });
}
