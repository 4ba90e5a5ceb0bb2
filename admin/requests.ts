import { requestsIn, StoredRecord, timeOfRequest } from "../src/internal";
import { OpenRequest } from "./types";

/** The open escrow requests in stored data, the oldest first; undefined if there are none. Pure. */
export function openRequestsIn(stored: unknown): ReadonlyArray<OpenRequest> | undefined {
	const requests = new Array<OpenRequest>();
	for (const [id, { Name, Key, Order, Shards }] of pairs(requestsIn(stored) ?? {})) {
		requests.push({ id, name: Name, key: Key, madeAt: timeOfRequest(id), order: Order, shards: Shards });
	}
	return requests.isEmpty() ? undefined : requests.sort((a, b) => a.id < b.id);
}

/** How many answers a shared key holds; undefined if no escrow has written it. Pure. */
export function answersIn({ Meta }: StoredRecord): number | undefined {
	return (Meta.Escrow?.Answers as unknown as ReadonlyMap<string, defined> | undefined)?.size();
}
