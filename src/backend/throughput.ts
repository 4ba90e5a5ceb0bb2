import { BatonError } from "../errors";
import { Platform } from "../platform/platform";

// Roblox's limits for one key, over all servers and a rolling minute ("Throughput limits" of data stores).

export const WRITE_BYTES = 4 * 1024 * 1024;
export const READ_BYTES = 25 * 1024 * 1024;
/** A value of this size can be written only four times a minute. */
export const LARGE_BYTES = 1_000_000;

/** What a stored value counts against these limits; 0 if it cannot be encoded. Does not yield. */
export function jsonBytes(http: Platform["http"], value: unknown): number {
	const [isOk, text] = pcall(() => http.JSONEncode(value));
	return isOk ? text.size() : 0;
}

/** The same for a refusal: infinite if the value cannot be encoded. Does not yield. */
export function storedSize(http: Platform["http"], value: unknown): number {
	const bytes = jsonBytes(http, value);
	return bytes > 0 ? bytes : math.huge;
}

/** Whether a call has failed by these limits, in Roblox's newer or older words. Pure. */
export function isKeyThrottled({ message }: BatonError): boolean {
	return ["KeyThrottled", "maximum for the key"].some((words) => message.find(words, 1, true)[0] !== undefined);
}
