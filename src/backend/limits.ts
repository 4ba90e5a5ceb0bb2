import { isUtf8 } from "../util/utf8";

/** Longest name of a store, in bytes (Roblox: "Data limits" of data stores; it counts with `string.len`). */
export const NAME_BYTES = 50;
/** Roblox's own name for the scope of a store that has none. */
export const DEFAULT_SCOPE = "global";
/** Roblox's limit on the length of a scope. */
export const SCOPE_BYTES = 50;
/** Roblox's limit on the length of a key. */
export const KEY_BYTES = 50;
/** Roblox's limit on the size of a value, as JSON. */
export const VALUE_BYTES = 4_194_304;
/** The space reserved for Baton's own fields in a record, such as the lock, migrations, ids and inbox. */
export const ENVELOPE_BYTES = 65_536;
/** Largest game data of one record, in bytes of its JSON text. */
export const DATA_BYTES = VALUE_BYTES - ENVELOPE_BYTES;
/** The limit of stored format 1. It applies to a record for as long as its data exceed {@link DATA_BYTES}. */
export const FORMER_DATA_BYTES = VALUE_BYTES - 32_768;

/** The key prefix of trade journals. */
export const RESERVED_PREFIX = "CKTxn_";
/** The prefix of the keys that test whether an HTTP API enforces preconditions. */
export const PROBE_PREFIX = "CKProbe_";
/** The key that formats 1 and 2 wrote to learn the store's time. A store may still hold it, and it is no record. */
export const CLOCK_KEY = "CKClock";
/** Clock keys start with `PROBE_PREFIX`, because every version of Baton reserves it. */
const CLOCK_PREFIX = `${PROBE_PREFIX}clock`;
/** Clock writes are spread out, because a key allows 4,096 small writes a minute and all servers may start at once. */
const CLOCK_KEYS = 32;

/** The key that a server writes to learn the store's time. Pure. */
export function clockKeyOf(jobId: string): string {
	let sum = 0;
	for (const index of $range(1, jobId.size())) sum += index * jobId.byte(index)[0];
	return `${CLOCK_PREFIX}${sum % CLOCK_KEYS}`;
}

function checkText(what: string, value: unknown, bytes: number): string | undefined {
	if (!typeIs(value, "string")) return `${what} must be a string, not ${typeOf(value)}`;
	if (value === "") return `${what} must not be empty`;
	if (value.size() > bytes) return `${what} "${value}" is ${value.size()} bytes long; Roblox allows at most ${bytes}`;
	if (!isUtf8(value)) return `${what} is not valid UTF-8`;
	return undefined;
}

/**
 * Returns an error message if `value` is not a valid store name or scope. `what` is the message's subject, such as
 * `the store name`. Does not yield.
 */
export function checkName(what: string, value: unknown): string | undefined {
	return checkText(what, value, NAME_BYTES);
}

/** Returns an error message if `key` is not a valid DataStore key, or is reserved for Baton. Does not yield. */
export function checkKey(store: string, key: unknown): string | undefined {
	const problem = checkText(`the key for store "${store}"`, key, KEY_BYTES);
	if (problem !== undefined || !typeIs(key, "string")) return problem;
	for (const prefix of [RESERVED_PREFIX, PROBE_PREFIX]) {
		if (key.sub(1, prefix.size()) !== prefix) continue;
		return (
			`the key "${key}" for store "${store}" begins with ${prefix}, ` +
			"which is reserved for Baton; use another key"
		);
	}
	if (key === CLOCK_KEY)
		return `the key "${key}" for store "${store}" is reserved for Baton's clock; use another key`;
	return undefined;
}
