import { BatonError } from "../errors";
import { err, Result } from "../result";
import { OperationLimits } from "../util/threads/operation";
import { Retry } from "../util/threads/retry";
import { QueuedUpdate } from "./updateQueue";

/** The options for taking a transaction lock on a lockless profile. */
export interface LockOptions extends Pick<OperationLimits, "deadline" | "isCancelled"> {
	/** Seconds until the lock expires. Omit it for the default. */
	readonly expires?: number;
	readonly retry: Retry;
	/** Whether to wait for another transaction's lock. */
	readonly waits: boolean;
	/** Whether to poll at once, ahead of the servers that wait in line. */
	readonly skipsLine?: boolean;
}

/** Returns true if a quick retry cannot fix the error. */
export function isDefinite(cause: BatonError): boolean {
	return cause.type !== "roblox" ? cause.type !== "busy" : cause.retryable === false;
}

/** Returns a flush's result, or, if the flush succeeded but dropped one of the `asked` updates, that update's error. */
export function answerFor<T extends object>(
	asked: ReadonlyArray<QueuedUpdate<T>>,
	answer: Result<undefined>,
): Result<undefined> {
	const failed = asked.find((update) => update.failed !== undefined)?.failed;
	return answer.success && failed !== undefined ? err(failed) : answer;
}
