import { ConflictResolver, ResolverContext, KeyMemory, StoredLock } from "../src/internal";
import { DeskStore } from "./deskStore";

/** How long the server that has the record may take to give it up, in seconds. Then the record is taken. */
const ASK_SECONDS = 20;
/** The intervals between polls of the lock, and between release requests. */
const POLL_SECONDS = 1;
const REPEAT_SECONDS = 4;
/** How long the store may go without an answer, in seconds. */
const PATIENCE_SECONDS = 60;

/** Returns a resolver that asks a record's holder to release it, and takes any lock after 20 s. Does not yield. */
export function takeOver(
	{ handoff, platform, store }: DeskStore,
	patient: ResolverContext<object>,
	key: string,
): ConflictResolver<object> {
	const since = platform.clock();
	let askedAt = -math.huge;
	const context = { ...patient };
	const ask = (lock: StoredLock): void => {
		if (lock.Tx === true || platform.clock() - askedAt < REPEAT_SECONDS) return;
		askedAt = platform.clock();
		platform.task.spawn(() => handoff.request(store.place, key, lock.JobId, lock.Token, true));
	};
	return new ConflictResolver<object>(context, {
		key,
		purpose: "load",
		memory: new KeyMemory(context),
		token: platform.http.GenerateGUID(false),
		asksHolder: true,
		pause: (why, { obstacle, atOnce }) => {
			if (obstacle?.keep === "held" && !atOnce) ask(obstacle.lock);
			const seconds = platform.clock() - since;
			if (obstacle === undefined && (why.retryable === false || seconds > PATIENCE_SECONDS)) return why;
			if (seconds > 2 * PATIENCE_SECONDS) return why;
			if (seconds > ASK_SECONDS) context.takesAnyLock = true;
			if (!atOnce) platform.task.wait(POLL_SECONDS);
			return undefined;
		},
	});
}
