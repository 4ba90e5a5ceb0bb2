import type { Answer, Ids, Inbox, Send, SessionWrite, Setup, StoredRecord, Write } from "./state.ts";
import { unionOf, without } from "./state.ts";

/** Runs a write's transform on the record. */
export function land(setup: Setup, record: StoredRecord, write: Write): Answer {
	return write.kind === "send" ? landSend(setup, record, write) : landSessionWrite(setup, record, write);
}

function freeIn(inbox: Inbox): Ids {
	return inbox.filter(({ isBound }) => !isBound).map(({ id }) => id);
}

function landSend({ on, capacity = Infinity }: Setup, record: StoredRecord, { id, isBound }: Send): Answer {
	const { inbox } = record;
	const waiting = inbox.find((each) => each.id === id);
	if (on.known && record.knownIds.includes(id)) return "ok";
	if (waiting !== undefined) {
		if (isBound || !waiting.isBound) return "ok";
		record.inbox = inbox.map((each) => (each === waiting ? { id, isBound } : each));
	} else {
		if (inbox.length >= capacity) return "full";
		record.inbox = on.first ? [...inbox, { id, isBound }] : [{ id, isBound }, ...inbox];
	}
	if ((on.free && record.lock) || (on.decided && record.pending)) return "ok";

	const applied = freeIn(record.inbox);
	record.data = [...record.data, ...applied];
	record.knownIds = [...record.knownIds, ...applied];
	record.inbox = record.inbox.filter((each) => !applied.includes(each.id));
	if (applied.length > 0 && on.stamp) record.releasedToken = undefined;
	return "ok";
}

function landSessionWrite(setup: Setup, record: StoredRecord, write: SessionWrite): Answer {
	const { kind, server, token, seq, adopts, decided } = write;
	if (kind === "release" && !record.lock && record.releasedToken === token) return "ok";
	if (adopts !== undefined && (record.lock?.token ?? record.releasedToken) === adopts) {
		record.lock = { server, token, seq: -1 };
	}
	const { lock, pending } = record;
	if (lock?.token !== token || lock.seq > seq || (setup.on.back && lock.seq < write.answered)) return "lost";
	if (lock.seq === seq) return "ok";

	const hasData = kind !== "touch" && kind !== "unlock";
	if (pending !== undefined && decided === undefined && hasData) return "unresolved";
	if (pending !== undefined && decided === "committed") record.data = pending;
	if (decided !== undefined) record.pending = undefined;

	let gone: Ids = !hasData && !setup.on.withData ? write.taken : [];
	if (hasData && (kind !== "prepare" || setup.on.prepare)) gone = storeData(setup, record, write);
	record.inbox = (write.inbox ?? record.inbox).filter(({ id }) => !gone.includes(id));
	if (setup.on.noted) record.knownIds = unionOf(record.knownIds, gone);

	if (kind === "prepare") record.pending = write.outcome;
	const isLast = kind === "release" || kind === "unlock";
	record.lock = isLast ? undefined : { ...lock, seq };
	record.releasedToken = isLast ? token : undefined;
	return "ok";
}

/** Stores a write's data, and returns the inbox messages whose effects that data includes. */
function storeData({ on }: Setup, record: StoredRecord, write: SessionWrite): Ids {
	// An unsafe design: the transform applies new messages itself, and the session learns of them from the response.
	if (!on.fixed) write.found = without(freeIn(record.inbox), write.taken);
	const { found = [] } = write;
	record.data = [...write.data, ...found];
	if (record.revert !== undefined) record.revert = "overwritten";
	record.inbox = record.inbox.filter(({ id, isBound }) => !write.aborted.includes(id) || (!isBound && on.still));
	return [...write.taken, ...found];
}
