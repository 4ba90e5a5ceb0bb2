import { Store } from "../backend/store";
import { BatonError } from "../errors";
import { TxOutcome } from "../record/shape";
import { err, ok, Result } from "../result";
import { retried } from "../util/threads/operation";
import { DEFAULT_RETRY, Retry } from "../util/threads/retry";

/** The result of {@link decideMarker}. */
export type MarkerDecision =
	| { readonly write: TxOutcome }
	/** The transaction was already decided. */
	| { readonly write?: undefined; readonly keep: "decided"; readonly outcome: TxOutcome }
	/** The key holds a value that is neither `committed` nor `aborted`. */
	| { readonly write?: undefined; readonly keep: "invalid" };

/** Returns true if a stored value is a transaction's outcome: `committed` or `aborted`. Pure. */
export function isOutcome(value: unknown): value is TxOutcome {
	return value === "committed" || value === "aborted";
}

/**
 * Decides a transaction by compare-and-set: stores `outcome` only if its marker key is still empty. The server that
 * runs the transaction passes the result of preparing its records, and a replay passes `committed`. They race with
 * other servers, which pass `aborted`.
 *
 * Safe to repeat or apply late: an existing decision always stays.
 */
export function decideMarker(value: unknown, outcome: TxOutcome): MarkerDecision {
	if (value === undefined) return { write: outcome };
	return isOutcome(value) ? { keep: "decided", outcome: value } : { keep: "invalid" };
}

/** The name of the DataStore that holds the outcomes of all of a game's transactions. */
export const MARKER_STORE = "CKMarkers";

/**
 * Stores *markers*. A marker is a transaction's outcome under its id, and is absent until the transaction is decided.
 *
 * Invariant: a stored marker never changes (invariant I7).
 */
export class MarkerStore {
	public constructor(public readonly store: Store) {}

	/**
	 * Stores `outcome` for transaction `id` unless it is already decided, and returns the outcome that counts. Yields.
	 * Errors: `roblox` if that is unknown, `tx_marker_invalid`.
	 */
	public decide(id: string, outcome: TxOutcome, retry: Retry = DEFAULT_RETRY): Result<TxOutcome> {
		const answer = retried(this.store.platform, retry, () =>
			this.store.update<MarkerDecision>(id, "caller", (value) => {
				const decision = decideMarker(value, outcome);
				if (decision.write === undefined) return { report: decision };
				return { write: decision.write, userIds: [], metadata: {}, report: decision };
			}),
		);
		if (!answer.success) return answer;
		const { report } = answer.value;
		if (report.write !== undefined) return ok(report.write);
		return report.keep === "decided" ? ok(report.outcome) : err(this.invalid(id));
	}

	/**
	 * Reads a transaction's outcome without the cache, or returns undefined if it is undecided. Yields. Errors: as
	 * {@link decide}.
	 */
	public read(id: string): Result<TxOutcome | undefined> {
		const found = this.store.read(id, "caller");
		if (!found.success) return found;
		if (found.value === undefined) return ok(undefined);
		const { value } = found.value;
		return isOutcome(value) ? ok(value) : err(this.invalid(id));
	}

	/**
	 * Deletes a transaction's stored outcome, if the backend can. Only its coordinator may call this, once no record
	 * needs it (rule 6.2). Yields.
	 */
	public remove(id: string): void {
		this.store.remove(id, "caller");
	}

	private invalid(id: string): BatonError {
		const { name: store } = this.store;
		const message =
			`Baton: the marker of transaction "${id}" in store "${store}" is neither ` +
			'"committed" nor "aborted", so the records that depend on it were not changed. ' +
			`Repair the marker, or load them with abandonTransaction: "${id}"`;
		return new BatonError("tx_marker_invalid", message, { store, key: id });
	}
}
