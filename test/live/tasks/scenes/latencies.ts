import { STORE_NAME } from "../../checkStore";
import { medianOf, timed } from "../findings";
import { Scene } from "../stage";

const SAMPLES = 5;
/** How long a message and its answer may take. */
const ECHO_SECONDS = 8;
const [PING, PONG] = [`${STORE_NAME}/ping`, `${STORE_NAME}/pong`];

export const latencies: Scene = {
	title: "Latencies",
	requests: 20,
	a: (stage) => {
		const { found, link, raw } = stage;
		const { messaging, memoryStores, uncachedRead } = stage.platform;
		const figure = (what: string, call: (index: number) => void): number => {
			const seconds = medianOf(SAMPLES, (index) => timed(() => call(index)));
			found.figure(what, seconds);
			return seconds;
		};
		const write = figure("A data store: a write", (index) => raw.UpdateAsync(`time${index}`, () => $tuple(index)));
		figure("A data store: a read", (index) => raw.GetAsync(`time${index}`, uncachedRead));
		figure("A data store: a read of a missing key", (index) => raw.GetAsync(`none${index}`, uncachedRead));
		const map = memoryStores.GetHashMap("time");
		figure("MemoryStore: a write", (index) => map.SetAsync("key", index, 10));
		figure("MemoryStore: a read", () => map.GetAsync("key"));

		let heard: unknown;
		const subscribe = () => messaging.SubscribeAsync(PONG, ({ Data }) => (heard = Data));
		found.figure("Subscribing to a topic", timed(subscribe));
		link.hear("listens");
		const echo = medianOf(SAMPLES, (index) => {
			const began = os.clock();
			task.spawn(() => pcall(() => messaging.PublishAsync(PING, index)));
			while (heard !== index && os.clock() - began < ECHO_SECONDS) task.wait();
			return heard === index ? os.clock() - began : math.huge;
		});
		if (echo === math.huge) error("most messages between the tasks were lost", 0);
		found.figure("A message to the other server", echo / 2);
		stage.hopFloor = echo + 2 * write;
	},
	b: ({ link, platform: { messaging } }) => {
		messaging.SubscribeAsync(PING, ({ Data }) => messaging.PublishAsync(PONG, Data));
		link.tell("listens");
	},
};
