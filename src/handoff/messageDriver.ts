import { BatonError } from "../errors";
import { Connection, Platform, ReceivedMessage } from "../platform/platform";
import { Result, err, ok } from "../result";
import { inOwnThread } from "../util/ownThread";
import { logWarning } from "../util/warnings";
import { awaitPublishTurn } from "./publishPace";
import { callService, RetryOptions } from "./serviceCall";

/** A topic is at most 80 characters (MessagingService docs). */
const MAX_TOPIC_BYTES = 80;
/** A message is at most 1,024 bytes. What Roblox wraps around it seems to count, too (Open Cloud docs). */
const MAX_MESSAGE_BYTES = 900;

/** How a {@link MessageDriver} behaves. */
export interface MessageDriverOptions {
	/** How often a failed call is tried again. Default: 3. */
	readonly retries?: number;
	/** Seconds between the first try and the second one. Each further pause is twice as long. Default: 1. */
	readonly retrySeconds?: number;
	/** After how many seconds without an answer a try has failed. Default: 10. */
	readonly timeoutSeconds?: number;
	/** How many seconds a message may wait because of Roblox's limit. Beyond that it is refused. Default: 30. */
	readonly queueSeconds?: number;
}

/** One subscription of a {@link MessageDriver}. */
export interface Subscription {
	readonly topic: string;
	/** Whether messages can still reach the callback. */
	readonly active: boolean;
	/** Ends the subscription: the callback is not called any more. Does not yield. */
	disconnect(): void;
}

/**
 * Sends messages between servers with `MessagingService`. A message can be lost, late or doubled, or overtake another
 * one. A server also gets its own messages.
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
	 * Sends `message` to all servers that subscribe to `topic`. It has at most 900 bytes as JSON. Yields until Roblox has
	 * the message, not until servers get it.
	 *
	 * Errors: `invalid_data` (nothing was sent), `roblox` (the message may still arrive).
	 */
	public publish(topic: string, message: unknown): Result<undefined> {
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
		const problem = topicProblem(topic);
		if (problem !== undefined) {
			return err(new BatonError("invalid_data", `Baton: topic "${topic}" was not subscribed to: ${problem}.`));
		}
		return inOwnThread(this.platform, () => this.open(topic, callback));
	}

	private open(topic: string, callback: (data: unknown, sent: number) => void): Result<Subscription> {
		const subscription = new OpenSubscription(topic, (message) => this.deliver(topic, callback, message));
		// An attempt that was given up can still subscribe, so each hands over its connection.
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
		for (const subscription of this.subscriptions) subscription.disconnect();
		this.subscriptions = [];
	}

	private awaitTurn(): string | undefined {
		if (awaitPublishTurn(this.platform, this.queueSeconds)) return undefined;
		return `this server's publications are queued for more than ${this.queueSeconds} s`;
	}

	private messageProblem(message: unknown): string | undefined {
		if (message === undefined) return "it is undefined";
		const [success, text] = pcall(() => this.platform.http.JSONEncode(message));
		if (!success) return `it has no JSON form (${text})`;
		const bytes = text.size();
		return bytes > MAX_MESSAGE_BYTES ? `it is ${bytes} bytes as JSON, ${MAX_MESSAGE_BYTES} at most` : undefined;
	}

	private deliver(topic: string, callback: (data: unknown, sent: number) => void, message: ReceivedMessage): void {
		const [success, problem] = pcall(callback, message.Data, message.Sent);
		if (!success)
			logWarning(this.platform, "background_error", `Baton: the callback of topic "${topic}" threw: ${problem}`);
	}
}

class OpenSubscription implements Subscription {
	public active = true;
	private connection?: Connection;

	public constructor(
		public readonly topic: string,
		private readonly deliver: (message: ReceivedMessage) => void,
	) {}

	public receive(message: ReceivedMessage): void {
		if (this.active) this.deliver(message);
	}

	/** Keeps one connection; another, or one that comes when all is over, is ended. */
	public adopt(connection: Connection): void {
		if (this.active && this.connection === undefined) this.connection = connection;
		else connection.Disconnect();
	}

	public connected(): boolean {
		return this.connection !== undefined;
	}

	public disconnect(): void {
		this.active = false;
		const connection = this.connection;
		this.connection = undefined;
		if (connection !== undefined) connection.Disconnect();
	}
}

function topicProblem(topic: string): string | undefined {
	const bytes = topic.size();
	if (bytes >= 1 && bytes <= MAX_TOPIC_BYTES) return undefined;
	return `a topic has 1 to ${MAX_TOPIC_BYTES} bytes, this one ${bytes}`;
}

function failure(what: string, answer: { readonly reason: string; readonly attempts: number }): BatonError {
	const message = `Baton: ${what} failed after ${answer.attempts} attempts: ${answer.reason}`;
	return new BatonError("roblox", message, { retryable: true });
}
