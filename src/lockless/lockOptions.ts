import { BatonError } from "../errors";
import { OperationLimits } from "../util/threads/operation";
import { Retry } from "../util/threads/retry";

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
