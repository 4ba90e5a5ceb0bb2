import { isKept, shapeOf, Snapshot, standInFor, StoredRecord, withDataOf } from "../src/internal";
import { handlerMessagesOf, messageOf } from "./look";
import { StillWaiting } from "./types";

/** Returns the messages that wait for a record's player, without the outgoing ones that it keeps (rule E11). Pure. */
export function waitingIn(record: StoredRecord): StillWaiting {
	const waiting = (record.Meta.Inbox ?? []).filter((each) => !isKept(each)).map(messageOf);
	return { waiting: waiting.isEmpty() ? undefined : waiting, forHandler: handlerMessagesOf(record) };
}

/** Predicts the messages that wait once `earlier` is restored over the value `stored`, for a preview. Pure. */
export function waitingAfter(earlier: Snapshot, stored: unknown): StillWaiting {
	const shape = shapeOf(stored);
	if (shape.kind === "other") return waitingIn(earlier.record);
	const current = shape.kind === "record" ? shape.record : standInFor(earlier.record, shape.placeholder);
	return waitingIn(withDataOf(earlier, current, ""));
}
