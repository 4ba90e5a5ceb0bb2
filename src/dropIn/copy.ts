import { draftOf } from "../frontEnd/entry";

/** A writable deep copy, buffers included. */
export function copyOf<T>(value: T): T {
	return typeOf(value) === "table" ? (draftOf(value as object, new Map()) as T) : value;
}
