import { Platform } from "../../platform/platform";
import { PROBE_PREFIX } from "../limits";
import { encodeBody } from "./body";
import { HttpClient, Precondition } from "./client";

/** The record that the probe tries to write over. It stays in storage. */
export const PROBE_KEY = `${PROBE_PREFIX}record`;
const FAILED_PRECONDITION = 412;
/** No server gives a record such an ETag. */
export const NO_ETAG = '"baton-no-such-etag"';

/** What a probe found: preconditions are honoured, or not and why, or the API could not be asked. */
export type ProbeResult =
	| { readonly kind: "honoured" }
	/** The API accepted a write that it must reject. Only this failure is permanent: a 401 or 404 may be temporary. */
	| { readonly kind: "refused"; readonly text: string }
	| { readonly kind: "unanswered" | "unsendable" | "unexpected"; readonly text: string };

/** A write that must fail. */
interface Trap {
	readonly key: string;
	readonly precondition: Precondition;
	readonly name: string;
}

/**
 * Tests that the API enforces `If-Match` and `If-None-Match`, with three writes that it must reject with 412. Without
 * these preconditions, two servers could silently overwrite each other. Yields.
 */
export function probe(client: HttpClient, platform: Platform): ProbeResult {
	const { http } = platform;
	const body = encodeBody(http, { Kind: "CKProbe" }, [], {});
	const put = (key: string, precondition: Precondition) => client.send("PUT", key, body, precondition);
	const made = put(PROBE_KEY, { ifNoneMatch: "*" });
	if (made.kind !== "response") return { kind: made.kind, text: made.text };
	if (made.status !== FAILED_PRECONDITION && (made.status < 200 || made.status >= 300)) {
		return { kind: "unexpected", text: `it answered the creation of a record with HTTP ${made.status}` };
	}
	const missing = PROBE_PREFIX + http.GenerateGUID(false);
	const traps: Array<Trap> = [
		{ key: PROBE_KEY, precondition: { ifNoneMatch: "*" }, name: "If-None-Match: * on a record that exists" },
		{ key: PROBE_KEY, precondition: { ifMatch: NO_ETAG }, name: "If-Match with the wrong ETag" },
		{ key: missing, precondition: { ifMatch: NO_ETAG }, name: "If-Match where there is no record" },
	];
	for (const { key, precondition, name } of traps) {
		const answer = put(key, precondition);
		if (answer.kind !== "response") return { kind: answer.kind, text: answer.text };
		if (answer.status === FAILED_PRECONDITION) continue;
		const text = `it answered ${name} with HTTP ${answer.status} instead of 412`;
		if (answer.status >= 300) return { kind: "unexpected", text };
		if (key === missing) client.send("DELETE", missing);
		return { kind: "refused", text };
	}
	return { kind: "honoured" };
}
