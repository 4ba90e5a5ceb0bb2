import { ENVELOPE_BYTES, VALUE_BYTES } from "../backend/limits";
import { limitsThroughput, WINDOW_SECONDS } from "../backend/throughput";
import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { storedBytes } from "../session/keyTraffic";
import { CommitSide } from "../session/commitSide";
import { Staged } from "./context";
import { firstClosed } from "./whileReserved";

/** Room for the game's data in one value, and as much in a key's writes of one minute. */
const ROOM_BYTES = VALUE_BYTES - ENVELOPE_BYTES;
/** How often a wait for room checks that its profiles are open, in seconds. */
const WATCH_SECONDS = 0.25;

/**
 * Why changed participants are too large to take part; undefined if none is. A record that `prepares` holds the data from
 * before and after, and the lock of a lockless key has written those from before once more. Does not yield.
 */
export function sizeProblem(changed: ReadonlyArray<Staged>, prepares: boolean): BatonError | undefined {
	for (const { participant, data } of changed) {
		const { key, context, isLockless } = participant;
		const countsLock = isLockless && limitsThroughput(context.store.backend);
		const copies = (prepares ? 1 : 0) + (countsLock ? 1 : 0);
		if (copies === 0) continue;
		const both = [participant.data(), data];
		if (both.every((each) => context.gate.roughBytesOf(each) <= ROOM_BYTES / (copies + 1))) continue;
		const [before, after] = both.map((each) => storedBytes(context, each, 0));
		if (copies * before + after <= ROOM_BYTES) continue;
		const { name: store } = context.store;
		const limit = countsLock
			? `need ${copies + 1} copies in a minute, in which a key takes ${VALUE_BYTES} bytes`
			: `do not fit into one record of ${VALUE_BYTES} bytes`;
		const message =
			`Baton: the data of "${key}" in store "${store}" from before (${before} bytes) and after the transaction ` +
			`(${after} bytes) ${limit}; nothing was written`;
		return new BatonError("invalid_data", message, { store, key });
	}
}

/**
 * Yields until the keys of reserved sessions have the write throughput left for a trade or transaction, or one of them
 * is closed. Updates and saves go on meanwhile. Returns `busy` if those have kept a key full for over a minute.
 */
export function awaitRoom<T extends object>(
	{ clock, task: taskLibrary }: Platform,
	profiles: ReadonlyArray<CommitSide<T>>,
): BatonError | undefined {
	const deadline = clock() + WINDOW_SECONDS + 1;
	for (;;) {
		const waits = profiles.map((profile) => profile.secondsUntilRoom());
		const longest = math.max(0, ...waits);
		if (longest === 0) return undefined;
		const over = clock() + longest;
		if (over > deadline) return fullKey(profiles[waits.indexOf(longest)]);
		while (clock() < over) {
			taskLibrary.wait(WATCH_SECONDS);
			const closed = firstClosed(profiles);
			if (closed !== undefined) return closed;
		}
	}
}

function fullKey<T extends object>({ key, context }: CommitSide<T>): BatonError {
	const { name: store } = context.store;
	const message =
		`Baton: the saves of "${key}" in store "${store}" leave a trade or transaction too little of the 4 MB that a key ` +
		`takes in a minute; nothing was written. Save less often, or store less.`;
	return new BatonError("busy", message, { store, key, retryable: true });
}
