import type { Inbox, Session, Setup, View, World } from "./state.ts";

type Memory = View & Pick<Session, "knownIds">;

/** Applies an inbox's new messages to the data in memory, in order. */
export function take({ on }: Setup, memory: Memory, inbox: Inbox, marker: World["senderMarker"]): void {
	for (const { id, isBound } of inbox) {
		if ((on.session ? memory.knownIds : memory.taken).includes(id)) continue;
		if (!isBound || !on.asks || marker === "committed") {
			memory.data = [...memory.data, id];
			memory.taken = [...memory.taken, id];
			memory.knownIds = [...memory.knownIds, id];
		} else if (marker !== undefined && !memory.aborted.includes(id)) {
			// A removed marker counts as aborted, since a reader would recreate it with that outcome.
			memory.aborted = [...memory.aborted, id];
		}
	}
}

/** What a load finds after recovery, before it looks at the inbox. */
export function recovered({ on }: Setup, { record, holderMarker }: World, tail: World["tail"]): Memory {
	const { data, pending, lock } = record;
	if (tail !== undefined && tail.token === lock?.token && (!on.tailNew || tail.seq >= lock.seq)) {
		const taken = on.tailIds ? tail.taken : [];
		return { data: tail.data, taken, knownIds: taken, aborted: [] };
	}
	return { data: pending && holderMarker === "committed" ? pending : data, taken: [], knownIds: [], aborted: [] };
}
