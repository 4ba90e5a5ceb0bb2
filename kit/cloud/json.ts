export { decodeJson } from "../../admin/encoding/decode";
export { encodeJson } from "../../admin/encoding/encode";

import { decodeJson } from "../../admin/encoding/decode";
import { encodeJson } from "../../admin/encoding/encode";

/** The JSON text of a value, or undefined where it has none. */
export function tryEncodeJson(value: unknown): string | undefined {
	const [success, text] = pcall(() => encodeJson(value));
	return success ? text : undefined;
}

/** Copies a value through a JSON round trip. Throws if it cannot be encoded. */
export function copyThroughJson<T>(value: T): T {
	return typeIs(value, "table") || typeIs(value, "buffer") ? (decodeJson(encodeJson(value)) as T) : value;
}
