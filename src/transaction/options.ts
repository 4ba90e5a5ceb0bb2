import { ID_BYTES } from "../record/transactionIds";
import { Result } from "../result";
import { Retry } from "../util/retry";
import { checkOptions, isA, positiveInteger, Rules, seconds, textUpTo } from "../util/options";
import { Tx } from "./participant";

/**
 * How a trade or transaction ended that did not fail:
 *
 * - `committed`: every change is stored, or was stored earlier under the same `id`.
 * - `cancelled`: your function returned false. Nothing was written.
 */
export type TransactionOutcome = "committed" | "cancelled";

/** What `transaction` takes beside the profiles and the function. */
export interface TransactionOptions {
	/**
	 * A name for this transaction, 1 to 100 bytes. A transaction with this id is committed only once. If you ask again,
	 * the answer is `committed`, and nothing changes. Each record remembers its last 200 ids. Default: a new id for each
	 * call.
	 */
	readonly id?: string;
	/**
	 * Lets the function run again if a shared commit fails because of another transaction. Set it if the function has no
	 * side effects. Default: false, and the answer is `aborted` then.
	 */
	readonly rerun?: boolean;
	/** How many seconds other servers wait for this transaction if they need one of its lockless profiles. Default: 60. */
	readonly ttlSeconds?: number;
	/** How many seconds a lockless profile stays locked at most. Default: 10. */
	readonly lockTtlSeconds?: number;
	/** @deprecated Use `ttlSeconds`. */
	readonly txTtl?: number;
	/** @deprecated Use `lockTtlSeconds`. */
	readonly lockTtl?: number;
	/** How often each step is tried. Default: as the first profile's driver, 5. */
	readonly retryAttempts?: number;
	/** Seconds between the first two tries. Each further pause is twice as long. Default: as that driver, 1. */
	readonly retryBase?: number;
}

/** Checked options; what is left out is the usual. */
export interface TransactionSettings {
	readonly once?: string;
	readonly rerun: boolean;
	readonly timing: Pick<Tx, "retry" | "ttlSeconds" | "lockTtlSeconds">;
}

const RULES: Rules<TransactionOptions> = {
	id: textUpTo(ID_BYTES),
	rerun: isA("boolean"),
	ttlSeconds: seconds(1),
	lockTtlSeconds: seconds(1),
	txTtl: seconds(1),
	lockTtl: seconds(1),
	retryAttempts: positiveInteger,
	retryBase: seconds(0),
};

/** Checks the options and fills in the retry settings. Throws a message that names the option. */
export function readOptions(options: TransactionOptions, retry: Retry): TransactionSettings {
	checkOptions("transaction", options, RULES, 3);
	const { ttlSeconds = options.txTtl, lockTtlSeconds = options.lockTtl } = options;
	const { id: once, rerun = false, retryAttempts = retry.attempts, retryBase = retry.base } = options;
	return { once, rerun, timing: { ttlSeconds, lockTtlSeconds, retry: { attempts: retryAttempts, base: retryBase } } };
}

/** The tag `outcome` of a trade's or transaction's metric. Pure. */
export function outcomeTag(result: Result<TransactionOutcome>): string {
	return result.success ? result.value : result.error.type;
}
