import { isAmong, shapeOf, StoredMessage, StoredRecord } from "../src/internal";
import { handlerMessagesOf, messageOf } from "./look";
import { StillWaiting } from "./types";

/** Returns true for a message that waits in its sender's inbox (rule E11), and so is not for that player. Pure. */
function isOutgoing({ Name, Value }: StoredMessage): boolean {
	return Name === "CKKept" && typeIs(Value, "table") && "Place" in Value && "Key" in Value;
}

/** Returns the messages that wait for a record's player. `inbox` replaces the record's own. Pure. */
export function waitingIn(record: StoredRecord, inbox = record.Meta.Inbox ?? []): StillWaiting {
	const waiting = inbox.filter((each) => !isOutgoing(each)).map(messageOf);
	return { waiting: waiting.isEmpty() ? undefined : waiting, forHandler: handlerMessagesOf(record) };
}

/**
 * Predicts the messages that wait once `earlier` is restored over the value `stored`, for a preview. It must agree with
 * `withDataOf` in `src/repair/restore.ts`, which merges the two inboxes. Pure.
 */
export function waitingAfter(earlier: StoredRecord, stored: unknown): StillWaiting {
	const shape = shapeOf(stored);
	if (shape.kind === "other") return waitingIn(earlier);
	const { Inbox = [], MessageIds = [] } = earlier.Meta;
	const meta = shape.kind === "record" ? shape.record.Meta : shape.placeholder;
	const unapplied = (meta?.Inbox ?? []).filter(({ Id }) => !isAmong(Id, MessageIds));
	const ids = unapplied.map(({ Id }) => Id);
	const returning = Inbox.filter(({ Id }) => !isAmong(Id, ids));
	return waitingIn(shape.kind === "record" ? shape.record : earlier, [...returning, ...unapplied]);
}
