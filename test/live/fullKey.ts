import { isKeyThrottled } from "../../src/backend/throughput";
import { BatonError } from "../../src/errors";
import { Platform, Store } from "../../src/platform/platform";
import { answerWithin } from "../../src/util/threads/timeLimit";
import { noise } from "./noise";

export const FULL_KEY = "A write to a key that is over its 4 MB a minute";
export const REJECTED = "is rejected";
const QUEUED = "is queued";

/** Two values of 2.2 MB exceed the limit. After one, the key still has room for its removal. */
const VALUE = { blockBytes: 100_000, blocks: 22 };
/** Roblox may enforce the limit late, and any call can fail once. */
export const FULL_KEY_WRITES = 4;
/** A write counts as queued if it takes this much longer than twice the fastest one, which a slow upload does not. */
const QUEUED_SECONDS = 10;

export interface FullKey {
	/** What became of the write. Undefined if the key has accepted all of them at once. */
	readonly answer?: string;
	/** True while a queued write has not returned. It would bring the key back after a removal. */
	readonly isWriting: () => boolean;
}

/**
 * Writes large values to a new key until one is rejected or queued. If Roblox queues it, a recipient who fills their own
 * key can stall `ctx.send`. Yields, but not until a queued write returns. Throws if no write succeeds.
 */
export function fillKey(platform: Platform, store: Pick<Store, "UpdateAsync">, key: string): FullKey {
	const text = noise(VALUE.blockBytes).rep(VALUE.blocks);
	let isRunning = false;
	const isWriting = (): boolean => isRunning;
	const write = (turn: number): { readonly problem?: string } => {
		isRunning = true;
		// Each value differs, in case Roblox skips a write that changes nothing.
		const [isOk, cause] = pcall(() => store.UpdateAsync(key, () => $tuple(turn + text)));
		isRunning = false;
		return { problem: isOk ? undefined : tostring(cause) };
	};
	let limit = math.huge;
	let problem: string | undefined;
	for (const turn of $range(1, FULL_KEY_WRITES)) {
		const began = platform.clock();
		const ended = answerWithin(platform, limit, () => write(turn));
		if (ended === undefined) return { answer: QUEUED, isWriting };
		problem = ended.problem;
		if (problem === undefined) limit = math.min(limit, 2 * (platform.clock() - began) + QUEUED_SECONDS);
		else if (isKeyThrottled({ message: problem } as BatonError)) return { answer: REJECTED, isWriting };
	}
	if (limit === math.huge) error(problem, 0);
	// Baton recognizes the limit by the error's text, so a rejection in other words is a difference too.
	return { answer: problem !== undefined ? `fails with ${problem}` : undefined, isWriting };
}
