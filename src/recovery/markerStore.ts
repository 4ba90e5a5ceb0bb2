import { Store } from "../backend/store";
import { BatonError } from "../errors";
import { Outcome } from "../record/shape";
import { err, ok, Result } from "../result";
import { retried } from "../util/operation";
import { DEFAULT_RETRY, Retry } from "../util/retry";

/** What is stored under a transaction's id: its outcome, and nothing before it is decided. */
export type MarkerDecision =
	| { readonly write: Outcome }
	/** It was decided before. */
	| { readonly write?: undefined; readonly keep: "decided"; readonly outcome: Outcome }
	/** Something else is stored there. */
	| { readonly write?: undefined; readonly keep: "invalid" };

/** Whether a stored value is a marker's. Pure. */
export function isOutcome(value: unknown): value is Outcome {
	return value === "committed" || value === "aborted";
}

/**
 * The one compare-and-set that decides a transaction: the coordinator's with the outcome of phase one, anyone else's
 * with `aborted`.
 *
 * Harmless when it crashes, runs again or lands late: a decision that is there stays, whoever made it.
 */
export function decideMarker(value: unknown, outcome: Outcome): MarkerDecision {
	if (value === undefined) return { write: outcome };
	return isOutcome(value) ? { keep: "decided", outcome: value } : { keep: "invalid" };
}

/** Name of the store that keeps the markers of all transactions of a game. */
export const MARKER_STORE = "CKMarkers";

/** The store of the transactions' decisions: under a transaction's id its outcome, and nothing before it is decided. */
export class MarkerStore {
	public constructor(public readonly store: Store) {}

	/**
	 * The outcome of transaction `id`: `outcome`, unless it was decided before. Tried as often as `retry` says. Yields.
	 * Errors: `roblox` where it is not known, `tx_marker_invalid`.
	 */
	public decide(id: string, outcome: Outcome, retry: Retry = DEFAULT_RETRY): Result<Outcome> {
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

	/** The outcome as stored now, past any cache; undefined if there is none. Yields. Errors: those of {@link decide}. */
	public read(id: string): Result<Outcome | undefined> {
		const found = this.store.read(id, "caller");
		if (!found.success) return found;
		if (found.value === undefined) return ok(undefined);
		const { value } = found.value;
		return isOutcome(value) ? ok(value) : err(this.invalid(id));
	}

	/** Removes the marker, where the backend can; for its own coordinator, once no record can need it. Yields. */
	public remove(id: string): void {
		this.store.remove(id, "caller");
	}

	private invalid(id: string): BatonError {
		const { name: store } = this.store;
		const message =
			`Baton: the marker of transaction "${id}" in store "${store}" is neither "committed" nor "aborted"; records that ` +
			`wait for it were left as they are. If you cannot repair it, load them with abandonTransaction: "${id}"`;
		return new BatonError("tx_marker_invalid", message, { store, key: id });
	}
}
