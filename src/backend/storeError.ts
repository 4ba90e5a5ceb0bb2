import { BatonError, RobloxErrorKind } from "../errors";
import { MAY_BE_STORED } from "../util/causes";

const ADVICE: Record<RobloxErrorKind, string> = {
	retryable: "A later attempt may succeed",
	rejected: "A retry would fail too, so fix that cause first. The stored data is unchanged",
	closing: "The server is shutting down, so Roblox's services no longer work",
	noAccess:
		"In Studio, publish the place and turn on Experience Settings > Security > Enable Studio Access to API Services, " +
		"or use the Memory backend",
};

/** Names one call of a backend, for its errors. */
export interface StoreCall {
	/** `DataStore`, `Http`, … */
	readonly backend: string;
	readonly store: string;
	readonly key: string;
	/** The operation's name, such as `the update`. */
	readonly what: string;
}

/** Builds the error for a failed backend call from the service's message, `text`. */
export function storeError(call: StoreCall, kind: RobloxErrorKind, text: string): BatonError {
	const { backend, store, key, what } = call;
	const landed = kind === "retryable" && what === "the update" ? MAY_BE_STORED : "";
	// Some services end their sentences, others do not.
	const [reason] = text.gsub("%.$", "");
	const message =
		`Baton: ${what} of "${key}" in store "${store}" failed ` + `(${backend}): ${reason}. ${ADVICE[kind]}.${landed}`;
	return new BatonError("roblox", message, { store, key, kind, retryable: kind === "retryable" });
}

/** The error of a transform that threw: a bug, not the store's fault. */
export function transformError(call: StoreCall, text: string): BatonError {
	return storeError(call, "rejected", `its transform function threw: ${text}`);
}
