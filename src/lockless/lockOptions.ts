import { BatonError } from "../errors";
import { err, Result } from "../result";
import { Terms } from "../util/operation";
import { Retry } from "../util/retry";
import { Queued } from "./updateQueue";

/** How a transaction wants a profile's lock. */
export interface LockOptions extends Pick<Terms, "deadline" | "isCancelled"> {
	/** Seconds after which others may take it; left out where it is the usual time. */
	readonly expires?: number;
	readonly retry: Retry;
	/** Whether to wait for another transaction's lock. */
	readonly waits: boolean;
	/** Whether to poll at once, ahead of the servers that wait in line. */
	readonly skipsLine?: boolean;
}

/** Whether no quick try can change it. */
export function isDefinite(cause: BatonError): boolean {
	return cause.type !== "roblox" ? cause.type !== "busy" : cause.retryable === false;
}

/** The answer of a write for the updates that were queued before it. */
export function answerFor<T extends object>(
	asked: ReadonlyArray<Queued<T>>,
	answer: Result<undefined>,
): Result<undefined> {
	const failed = asked.find((update) => update.failed !== undefined)?.failed;
	return answer.success && failed !== undefined ? err(failed) : answer;
}
