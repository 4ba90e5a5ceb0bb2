import { ENVELOPE_BYTES, VALUE_BYTES } from "../backend/limits";
import { Store } from "../backend/store";
import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { COPIES } from "../record/traffic";
import { backlogOf } from "../session/commits/backlog";
import { SessionCommits } from "../session/sessionCommits";
import { storedBytes } from "../session/writes/keyTraffic";
import { COMMIT, POLL_SECONDS } from "../util/timing";
import { Staged } from "./context";
import { firstClosed } from "./whileReserved";

/** The most bytes of game data in one DataStore value. A key accepts the same amount of writes in a minute. */
const ROOM_BYTES = VALUE_BYTES - ENVELOPE_BYTES;

/**
 * Returns an error if a changed participant's data is too large for the transaction. With `prepares` (a two-phase
 * commit), the record holds both the old and the new data. On a lockless DataStore key the old data counts once more,
 * since taking the lock has written it in the same minute of the key's quota. Does not yield.
 */
export function sizeProblem(changed: ReadonlyArray<Staged>, prepares: boolean): BatonError | undefined {
	for (const { participant, data } of changed) {
		const { key, context, isLockless } = participant;
		const countsLock = isLockless && context.store.traits.isDataStore;
		const copies = (prepares ? 1 : 0) + (countsLock ? 1 : 0);
		if (copies === 0) continue;
		const both = [participant.data(), data];
		if (both.every((each) => context.gate.roughBytesOf(each) <= ROOM_BYTES / (copies + 1))) continue;
		const [before, after] = both.map((each) => storedBytes(context, each, 0));
		if (copies * before + after <= ROOM_BYTES) continue;
		const { name: store } = context.store;
		const limit = countsLock
			? `needs ${copies + 1} copies in one minute, but a key accepts ${VALUE_BYTES} bytes a minute`
			: `does not fit into one record of ${VALUE_BYTES} bytes`;
		const message =
			`Baton: the data of "${key}" in store "${store}" from before (${before} ` +
			`bytes) and after the transaction (${after} bytes) ${limit}; nothing was ` +
			"written. Store less, or spread the data over several keys.";
		return new BatonError("invalid_data", message, { store, key });
	}
}

/**
 * Yields until each session's key has the write quota for `copies` copies of its record, and the server has request
 * budget to spare. Edits and saves continue meanwhile. In an `onChanged` handler, it first yields to the editing
 * thread, which may be halfway through a transfer.
 *
 * Returns an error if a session closes, or `busy` if a key's quota stays full for over a minute.
 */
export function awaitRoom<T extends object>(
	platform: Platform,
	profiles: ReadonlyArray<SessionCommits<T>>,
	copies: number = COPIES.commit,
): BatonError | undefined {
	const { clock, task: taskLibrary } = platform;
	const left = backlogOf(platform).awaitEditor() ? firstClosed(profiles) : undefined;
	if (left !== undefined) return left;
	const began = clock();
	for (;;) {
		const waits = profiles.map((profile) => profile.secondsUntilRoom(copies));
		const longest = math.max(0, ...waits);
		const over = clock() + longest;
		const hasRequests = profiles.every(({ context }) => context.store.budget?.hasRoom() !== false);
		if (longest === 0 && (hasRequests || over > began + COMMIT.budget)) return undefined;
		if (over > began + COMMIT.keyQuota) return fullKey(profiles[waits.indexOf(longest)]);
		do {
			taskLibrary.wait(POLL_SECONDS);
			const closed = firstClosed(profiles);
			if (closed !== undefined) return closed;
		} while (clock() < over);
	}
}

/** Returns `busy` if a session's key lacks the write quota for a commit now. Does not yield. */
export function roomProblem<T extends object>(
	profiles: ReadonlyArray<SessionCommits<T>>,
	copies: number = COPIES.commit,
): BatonError | undefined {
	const full = profiles.find((profile) => profile.secondsUntilRoom(copies) > 0);
	return full !== undefined ? fullKey(full) : undefined;
}

/**
 * Returns `busy` if a key lacks the write quota for `copies` copies of its new data. {@link awaitRoom} ran before the
 * game's function and measured the old data, which may be much smaller. Does not yield.
 */
export function outcomeProblem(changed: ReadonlyArray<Staged>, copies: number): BatonError | undefined {
	const full = changed.find(({ participant, data }) => participant.secondsUntilRoom(copies, data) > 0);
	return full !== undefined ? fullKey(full.participant) : undefined;
}

function fullKey({ key, context }: { readonly key: string; readonly context: { readonly store: Store } }): BatonError {
	const { name: store } = context.store;
	const message =
		`Baton: the saves of "${key}" in store "${store}" use so much of the 4 MB ` +
		"that a key accepts in a minute that a trade or transaction does not fit; " +
		"nothing was written. Save less often, or store less.";
	return new BatonError("busy", message, { store, key, retryable: true });
}
