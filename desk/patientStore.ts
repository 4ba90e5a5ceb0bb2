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

/** In place of a game server's time limits, in seconds. Requests wait for their quota; the transport ends one that hangs. */
export const PATIENT_SECONDS = 3600;

/**
 * Sees each change before it is sent, and may forbid it by an error. It may yield: the desk's backend is always Http, whose
 * write is conditional on the value that was read.
 */
export type Guard = (key: string, value: unknown, change: Change<unknown>) => BatonError | undefined;

/** A store for callers behind whom no player waits. */
export class PatientStore extends Store {
	public guard?: Guard;
	/** Why the last update failed that did. */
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

	/** Makes a call of the store, and tries again where that may help. Yields. */
	public retried<T>(call: () => Result<T>): Result<T> {
		return retried(this.platform, DEFAULT_RETRY, call);
	}

	/** Reads a key in that way. Yields. */
	public readRetried(key: string): ReturnType<Store["read"]> {
		return this.retried(() => this.read(key, "caller"));
	}
}
