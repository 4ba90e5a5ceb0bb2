import { BatonError } from "./errors";
import { checkColon } from "./util/callStyle";

/** The result of a call that succeeded. */
export interface Ok<T> {
	readonly success: true;
	readonly value: T;
	/** Returns `value`. */
	unwrap(): T;
}

/** The result of a call that failed. */
export interface Err {
	readonly success: false;
	/** What went wrong. Branch on its `type`, and log its `message`. */
	readonly error: BatonError;
	/** Prints the error's message, and throws the error. */
	unwrap(): never;
}

/**
 * The result of a call that can fail. Check `success`, then read `value` or `error`. Alternatively call `unwrap`, which
 * returns the value or throws the error.
 */
export type Result<T> = Ok<T> | Err;

function unwrap<T>(this: Result<T>): T {
	checkColon(this);
	if (this.success) return this.value;
	// Print the message, because Roblox shows no text for a thrown table. It is not a warning, since the caller may
	// catch it.
	print(this.error.message);
	error(this.error, 2);
}

/** Creates a successful result, for a custom backend. Does not yield. */
export function ok<T>(value: T): Ok<T> {
	// Use a plain table: a class instance takes three times as long to create, and each call creates several results.
	return { success: true, value, unwrap };
}

/** Creates a failed result, for a custom backend. Does not yield. */
export function err(cause: BatonError): Err {
	return { success: false, error: cause, unwrap: unwrap<never> };
}
