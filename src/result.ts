import { BatonError } from "./errors";

/** The answer of a call that worked. */
export interface Ok<T> {
	readonly success: true;
	readonly value: T;
	/** Gives the value. */
	unwrap(): T;
}

/** The answer of a call that failed. */
export interface Err {
	readonly success: false;
	/** What went wrong: its `type` is for your code, its `message` for people. */
	readonly error: BatonError;
	/** Prints the error's message, and throws the error. */
	unwrap(): never;
}

/**
 * The answer of a call that may fail. Look at `success` before you use `value`. Or call `unwrap`: it gives the value,
 * and throws the error if the call has failed.
 */
export type Result<T> = Ok<T> | Err;

function valueOf<T>(this: Ok<T>): T {
	return this.value;
}

function raise(this: Err): never {
	// Roblox shows no text for a thrown table. It is no warning, since the caller may catch it.
	print(this.error.message);
	error(this.error, 2);
}

/** Makes the answer of a call that worked, for a backend of your own. Does not yield. */
export function ok<T>(value: T): Ok<T> {
	// Plain tables, since objects of a class take three times as long, and each call has several answers.
	return { success: true, value, unwrap: valueOf };
}

/** Makes the answer of a call that failed, for a backend of your own. Does not yield. */
export function err(cause: BatonError): Err {
	return { success: false, error: cause, unwrap: raise };
}
