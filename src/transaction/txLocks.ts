import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { runAll } from "../util/threads/parallel";
import { COMMIT } from "../util/timing";
import { LocklessParticipant, WaitBound } from "./locklessParticipant";
import { Participant, Tx } from "./participant";
import { congested } from "./txErrors";

/** The most attempts to take all locks. An attempt fails if any lock is half expired by the time all are held. */
const LOCK_ROUNDS = 5;

/** How long a transaction waits for its lockless keys, in seconds. Pure. */
export function waitSecondsOf({ lockTtlSeconds = COMMIT.lease }: Pick<Tx, "lockTtlSeconds">): number {
	return lockTtlSeconds + COMMIT.lockWait;
}

/**
 * Takes the locks of all lockless participants, in parallel if they are free. If one is held, it releases those that
 * come later in the order of store and key, and waits. So a waiting transaction holds only earlier locks, and cannot
 * deadlock. `isWanted` is called after every pause. Once all are held, `awaitTurn` may yield until the first is half
 * expired, and returns false if the commit cannot begin by then. Yields. Returns undefined with all locks held, or an
 * error after releasing them all.
 */
export function takeLocks(
	platform: Platform,
	tx: Tx,
	participants: ReadonlyArray<LocklessParticipant<object>>,
	isWanted: () => boolean,
	awaitTurn: (deadline: number) => boolean,
): BatonError | undefined {
	const ordered = inOrder(participants);
	const ttl = tx.lockTtlSeconds ?? COMMIT.lease;
	const deadline = platform.clock() + waitSecondsOf(tx);
	const bound: WaitBound = { deadline, isCancelled: () => !isWanted() };
	let isFresh = false;
	for (let round = 1; round <= LOCK_ROUNDS; round++) {
		const problem = takeInOrder(platform, tx, ordered, bound);
		const freshUntil = math.min(...ordered.map(({ heldSince }) => heldSince)) + ttl / 2;
		isFresh = platform.clock() < freshUntil;
		if (problem === undefined && isFresh && awaitTurn(freshUntil)) return undefined;
		// After an error, or if the first locks might expire before the commit ends, release them all.
		giveAllBack(platform, tx, ordered);
		if (problem !== undefined) return problem;
		if (platform.clock() >= deadline || !isWanted()) break;
	}
	if (isFresh) return congested(ordered[0]);
	const [{ context, key }] = ordered;
	const { name: store } = context.store;
	const message =
		`Baton: a transaction could not lock "${key}" in store "${store}" ` +
		"and its other profiles at the same time. Try again";
	return new BatonError("busy", message, { store, key, retryable: true });
}

/** Makes one attempt to take all locks, waiting for held ones in order. Returns the error, if any. Yields. */
function takeInOrder(
	platform: Platform,
	tx: Tx,
	ordered: ReadonlyArray<LocklessParticipant<object>>,
	bound: WaitBound,
): BatonError | undefined {
	let held = 0;
	while (held < ordered.size()) {
		const problems = takeAll(
			platform,
			tx,
			ordered.filter((_, index) => index >= held),
			bound,
		);
		for (const { problem } of problems) if (problem.type !== "busy") return problem;
		if (problems.isEmpty()) return undefined;
		const busy = math.min(...problems.map(({ index }) => index));
		held += busy;
		giveAllBack(
			platform,
			tx,
			ordered.filter((_, index) => index > held),
		);
		// Wait in the key's queue only if no other lock is held, since those locks would expire meanwhile.
		const waited = ordered[held].lock(tx, true, { ...bound, skipsLine: held > 0 });
		if (!waited.success) return waited.error;
		held += 1;
	}
}

/** Releases the locks that these participants hold. Yields. */
export function giveAllBack(platform: Platform, tx: Tx, participants: ReadonlyArray<Participant>): void {
	runAll(
		platform,
		participants.map((participant) => () => participant.giveBack(tx)),
	);
}

/** Tries all locks in parallel without waiting. Returns the errors, each with its participant's index. Yields. */
function takeAll(
	platform: Platform,
	tx: Tx,
	participants: ReadonlyArray<LocklessParticipant<object>>,
	bound: WaitBound,
): ReadonlyArray<{ readonly index: number; readonly problem: BatonError }> {
	const problems = new Array<{ index: number; problem: BatonError }>();
	runAll(
		platform,
		participants.map((participant, index) => () => {
			const locked = participant.lock(tx, false, bound);
			if (!locked.success) problems.push({ index, problem: locked.error });
		}),
	);
	return problems;
}

function inOrder(participants: ReadonlyArray<LocklessParticipant<object>>): ReadonlyArray<LocklessParticipant<object>> {
	const place = ({ context, key }: LocklessParticipant<object>) => [context.store.place, key];
	return [...participants].sort((a, b) => {
		const [mine, other] = [place(a), place(b)];
		const differs = mine.findIndex((part, index) => part !== other[index]);
		return differs !== -1 && mine[differs] < other[differs];
	});
}
