import { draftOf } from "./core";

/** Returns a writable deep copy, including buffers. */
export function copyOf<T>(value: T): T {
	return typeOf(value) === "table" ? (draftOf(value as object, new Map()) as T) : value;
}
