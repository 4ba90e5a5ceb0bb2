import { HashMap, ReceivedMessage } from "../../../src/platform/platform";
import { STORE_NAME } from "../checkStore";
import { Fact, fails, Measuring, show } from "./fact";

/** How long a message is waited for. */
const HEARD_SECONDS = 10;
/** How long the check's entries of MemoryStore live. */
const LIFE_SECONDS = 20;

/** Sends a message to this server itself; the answer is what arrived. */
function echo({ platform, key }: Measuring): { readonly message?: ReceivedMessage; readonly seconds: number } {
	const topic = `${STORE_NAME}-${key}`;
	let message: ReceivedMessage | undefined;
	const connection = platform.messaging.SubscribeAsync(topic, (heard) => (message = heard));
	const began = platform.clock();
	platform.messaging.PublishAsync(topic, "hello");
	while (message === undefined && platform.clock() - began < HEARD_SECONDS) platform.task.wait();
	connection.Disconnect();
	return { message, seconds: platform.clock() - began };
}

/** Whether a message of so many bytes is taken, and one with a byte more is not. */
function longest(longestMessage: (extra: number) => unknown): (measuring: Measuring) => string {
	return ({ platform }) => {
		const send = (extra: number) => fails(() => platform.messaging.PublishAsync(STORE_NAME, longestMessage(extra)));
		return `${send(0)}, one more ${send(1)}`;
	};
}

function mapOf({ platform }: Measuring): HashMap {
	return platform.memoryStores.GetHashMap(STORE_NAME);
}

/** The facts about MessagingService, MemoryStore and threads on which the emulator relies. */
export const otherFacts: ReadonlyArray<Fact> = [
	{
		what: "A server hears its own message after",
		expected: [0, 3],
		measure: (measuring) => {
			const { message, seconds } = echo(measuring);
			return message !== undefined ? seconds : "not heard";
		},
	},
	{
		what: "A message's time of sending",
		expected: "has fractions of a second",
		measure: (measuring) => {
			// One in a thousand is whole by chance, two are one in a million.
			const times = [echo(measuring), echo(measuring)].map(({ message }) => message?.Sent ?? 0);
			return times.some((sent) => sent % 1 !== 0) ? "has fractions of a second" : `is whole: ${times[0]}`;
		},
	},
	{
		what: "A text of 1,024 bytes as a message",
		expected: "works, one more fails",
		measure: longest((extra) => "x".rep(1024 + extra)),
	},
	{
		what: "A table of 940 bytes of JSON as a message",
		expected: "works, one more fails",
		measure: longest((extra) => ({ a: "x".rep(932 + extra) })),
	},
	{
		what: "A topic of 80 characters",
		expected: "works, one more fails",
		measure: ({ platform }) => {
			const send = (length: number) => fails(() => platform.messaging.PublishAsync("x".rep(length), 1));
			return `${send(80)}, one more ${send(81)}`;
		},
	},
	{
		what: "A hash map's transform that throws",
		expected: "fails",
		measure: (measuring) => {
			const update = () =>
				mapOf(measuring).UpdateAsync(measuring.key, () => error("on purpose", 0), LIFE_SECONDS);
			return fails(update, "TransformCallbackFailed");
		},
	},
	{
		what: "A hash map's transform that returns nil keeps",
		expected: "1",
		measure: (measuring) => {
			const map = mapOf(measuring);
			map.SetAsync(measuring.key, 1, LIFE_SECONDS);
			map.UpdateAsync(measuring.key, () => undefined, LIFE_SECONDS);
			return show(map.GetAsync(measuring.key));
		},
	},
	{
		what: "A hash map's SetAsync answers, at a new key and at an old one",
		expected: "false, true",
		measure: (measuring) => {
			const map = mapOf(measuring);
			const key = `${measuring.key}-${measuring.platform.time()}`;
			return [1, 2].map((value) => show(map.SetAsync(key, value, LIFE_SECONDS))).join(", ");
		},
	},
	{
		what: "An entry that lives for 4 s, after 2 s and after 6 s",
		expected: "1, nil",
		measure: (measuring) => {
			const map = mapOf(measuring);
			map.SetAsync(measuring.key, 1, 4);
			return [2, 4]
				.map((pause) => {
					measuring.platform.task.wait(pause);
					return show(map.GetAsync(measuring.key));
				})
				.join(", ");
		},
	},
	{
		what: "A thread that was cancelled while it waited is",
		expected: "dead",
		measure: ({ platform }) => {
			const waiting = platform.task.spawn(() => platform.task.wait(60));
			platform.task.cancel(waiting);
			return coroutine.status(waiting);
		},
	},
];
