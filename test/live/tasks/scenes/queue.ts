import { timed } from "../findings";
import { Scene } from "../stage";

const USER = 501;
/** Roblox queues this many requests of one type, and rejects any more. */
const QUEUE_SIZE = 30;
/** A larger budget could not be spent within the experience's own limit. */
const MAX_BUDGET = 250;

export const fullQueue: Scene = {
	title: "A full queue",
	requests: 0,
	a: (stage) => {
		const { found, raw, platform } = stage;
		// Read through the platform, as Baton reads it.
		const service = platform.dataStores as unknown as DataStoreService;
		const budget = (): number => service.GetRequestBudgetForRequestType(Enum.DataStoreRequestType.StandardRead);
		const reads = math.min(budget(), MAX_BUDGET) + QUEUE_SIZE;
		for (let index = 1; index <= reads; index++) {
			task.spawn(() => pcall(() => raw.GetAsync(`queued${index}`, platform.uncachedRead)));
		}
		task.wait();
		const isFull = budget() < 1;
		const seconds = timed(() => stage.join(USER));
		found.figure("Baton: a join behind a full queue of reads", isFull ? seconds : undefined);
	},
};
