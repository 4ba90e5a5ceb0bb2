import {
	Answer,
	BatonError,
	Change,
	DEFAULT_RETRY,
	err,
	Operation,
	Result,
	retried,
	Store,
	Transform,
	Waiting,
} from "../src/internal";

/** Replaces a game server's timeouts. It is long because requests wait for quota, and `fetch` has its own timeout. */
export const PATIENT_SECONDS = 3600;

/**
 * Checks each change before it is sent, and returns an error to cancel it. It may yield, because the admin tools always
 * use the HTTP backend, whose writes are conditional.
 */
export type Guard = (key: string, value: unknown, change: Change<unknown>) => BatonError | undefined;

/** A `Store` with very long timeouts, since no player is waiting. */
export class PatientStore extends Store {
	public guard?: Guard;
	/** The error of the most recent failed update. */
	public lastError?: BatonError;

	public override update<R>(
		key: string,
		waiting: Waiting,
		transform: Transform<R>,
		operation?: Operation,
	): Result<Answer<R>> {
		let forbidden: BatonError | undefined;
		const guarded: Transform<R> = (value, info) => {
			const change = transform(value, info);
			forbidden = this.guard?.(key, value, change);
			return forbidden === undefined ? change : { report: change.report };
		};
		const answer = super.update(key, waiting, guarded, operation);
		if (!answer.success) this.lastError = answer.error;
		return forbidden !== undefined ? err(forbidden) : answer;
	}

	public override timeout(): number {
		return PATIENT_SECONDS;
	}

	/** Runs `call` with the default retry policy. Yields. */
	public retried<T>(call: () => Result<T>): Result<T> {
		return retried(this.platform, DEFAULT_RETRY, call);
	}

	/** Reads a key with the default retry policy. Yields. */
	public readRetried(key: string): ReturnType<Store["read"]> {
		return this.retried(() => this.read(key, "caller"));
	}
}
