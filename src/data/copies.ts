import { draftOf, fold } from "./fold";

/** Equals `value`, but holds none of its writable tables or buffers. What cannot be stored stays in it. Does not yield. */
export function detached(value: unknown): unknown {
	return (fold({ value }, undefined, new Map()) as { value: unknown }).value;
}

/** A deep copy of a storable value, with its buffers, in which nothing is frozen. Does not yield. */
export function writableCopy(value: unknown): unknown {
	return (draftOf({ value }, new Map()) as { value: unknown }).value;
}
