import { draftOf, fold } from "./fold";

/** Copies the writable tables and the buffers in `value`. Unstorable values are kept as they are. Does not yield. */
export function detachedCopy(value: unknown): unknown {
	return (fold({ value }, undefined, new Map()) as { value: unknown }).value;
}

/** A deep copy of a storable value, with its buffers, in which nothing is frozen. Does not yield. */
export function writableCopy(value: unknown): unknown {
	return (draftOf({ value }, new Map()) as { value: unknown }).value;
}
