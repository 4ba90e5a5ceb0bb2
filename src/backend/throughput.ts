import { BatonError } from "../errors";
import { Platform } from "../platform/platform";

// Roblox's limits for one key, over all servers and a rolling minute ("Throughput limits" of data stores).

export const WRITE_BYTES = 4 * 1024 * 1024;
export const READ_BYTES = 25 * 1024 * 1024;
/** A value of this size can be written only four times a minute. */
export const LARGE_BYTES = 1_000_000;

/** Returns the size of `value` as JSON, which the quotas count, or 0 if it cannot be encoded. Does not yield. */
export function jsonBytes(http: Platform["http"], value: unknown): number {
	const [isOk, text] = pcall(() => http.JSONEncode(value));
	return isOk ? text.size() : 0;
}

/** Like `jsonBytes`, but infinite if `value` cannot be encoded, so that size checks reject it. Does not yield. */
export function storedSize(http: Platform["http"], value: unknown): number {
	const bytes = jsonBytes(http, value);
	return bytes > 0 ? bytes : math.huge;
}

/** Returns true if an error reports a per-key throughput limit, in Roblox's old or new wording. Pure. */
export function isKeyThrottled({ message }: BatonError): boolean {
	return ["KeyThrottled", "maximum for the key"].some((words) => message.find(words, 1, true)[0] !== undefined);
}
