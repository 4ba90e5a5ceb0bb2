import { KEEPS_OUT_LAPIS } from "../../importers/fromLapis";
import { KEEPS_OUT_PROFILE_STORE } from "../../importers/fromProfileStore";
import { FoundElsewhere, LegacyKeyInfo } from "../../importers/importLegacy";
import { Result } from "../../result";
import { MESSAGES } from "../../util/timing";
import { Admitted, admissionOf, Obstacle, RecordRules } from "../admission";
import { compareMigrations } from "../migrations";
import { Claim } from "../ownership";
import { shapeOf } from "../shape";
import { withSharedPurchases } from "../sharedPurchases";
import { StoredMessage, StoredRecord } from "../types";
import { DeliveryResult, withDelivered, withInbox, withOne } from "./inbox";
import { isAmong } from "./messageIds";

/** A message that is being sent. */
export interface SentMessage extends StoredMessage {
	/**
	 * True if the message's transaction has committed. The message is then not added: the copy that waits in the inbox
	 * only loses its `Tx`, so that it can be applied. If there is no such copy, nothing changes.
	 */
	readonly isCommitted?: boolean;
}

/** The input of {@link sendTo}. */
export interface SendRequest extends RecordRules {
	/** The messages to send, in order. */
	readonly messages: ReadonlyArray<SentMessage>;
	/** True if a message that does not fit will be retried. Later messages then wait too, which keeps their order. */
	readonly isSentAgain?: boolean;
	/** The sender. It takes no lock, but must respect another library's lock on a value that it would import. */
	readonly claim: Claim;
	/** The recipient's data from the old library's own store, with which a new record starts. */
	readonly elsewhere?: FoundElsewhere;
	readonly keyInfo?: LegacyKeyInfo;
	/** The size of a message, in bytes of JSON text. Pure. */
	readonly bytesOf: (message: StoredMessage) => number;
	/** Returns a record's migrated data with its inbox messages applied. Pure. */
	readonly deliver: (record: StoredRecord) => Result<DeliveryResult>;
}

/** The result for one message. `full` means it was not sent, because the inbox is full. */
export type SendOutcome = "applied" | "queued" | "full";

export type SendDecision =
	| {
			readonly write?: StoredRecord;
			readonly keep?: undefined;
			/** The record after this transform. */
			readonly record: StoredRecord;
			/** One outcome for each message, in order. */
			readonly outcomes: ReadonlyArray<SendOutcome>;
	  }
	/** The stored value is not a Baton record, and cannot be imported now. */
	| ({ readonly write?: undefined } & Obstacle);

/**
 * Returns true if a sender may apply messages to the record's data: it has no lock or unfinished commit, and was not
 * released in the last `MESSAGES.afterRelease` seconds, in which its server may resume the session.
 */
function isFree(record: StoredRecord, updatedTime: number | undefined, request: SendRequest): boolean {
	const { Data, Lock, Pending, Meta } = record;
	if (Data === undefined || Lock !== undefined || Pending !== undefined || Meta.PendingTransaction !== undefined)
		return false;
	// A message must not migrate the record, or older servers would reject it when its player joins one.
	if (compareMigrations(Meta.Migrations, request.migrations) !== "same") return false;
	const { storeNow, wallNow } = request.claim;
	if (Meta.ReleasedToken === undefined || updatedTime === undefined) return true;
	return (storeNow ?? wallNow) - updatedTime > MESSAGES.afterRelease;
}

/** Applies the inbox messages to the record's data, if {@link isFree} allows it. */
function applied(record: StoredRecord, updatedTime: number | undefined, request: SendRequest): StoredRecord {
	if (record.Meta.Inbox === undefined || !isFree(record, updatedTime, request)) return record;
	const delivered = request.deliver(record);
	if (!delivered.success || delivered.value.taken.isEmpty()) return record;
	const after = withDelivered(record, delivered.value);
	// Clear `ReleasedToken`, so that the server that last held the record cannot resume its session with outdated data.
	return { ...after, Meta: { ...after.Meta, ReleasedToken: undefined } };
}

/**
 * Adds messages to a record's inbox, and creates the record if needed. If no session has it, the same write applies all
 * waiting messages. The lock stays unchanged.
 *
 * Safe to repeat or apply late: a record remembers the id of every recent message.
 */
export function sendTo(value: unknown, updatedTime: number | undefined, request: SendRequest): SendDecision {
	const { messages, bytesOf, claim, elsewhere, keyInfo } = request;
	const shape = shapeOf(value);
	// An existing record accepts messages even while it is locked or in a commit.
	const admission: Admitted | Obstacle =
		shape.kind === "record"
			? { record: withSharedPurchases(shape.record, request), from: "record", isSettled: false }
			: (admissionOf(value, updatedTime, request, { claim, elsewhere, keyInfo }) as Admitted | Obstacle);
	if (admission.keep !== undefined) return admission;
	// Apply the waiting messages first to make room. Nothing else empties the inbox while the player is offline.
	let record = applied(admission.record, updatedTime, request);
	const full = new Set<SentMessage>();
	for (const message of messages) {
		const { Inbox = [], MessageIds = [] } = record.Meta;
		if (isAmong(message.Id, MessageIds)) continue;
		const waiting = Inbox.find(({ Id }) => isAmong(message.Id, [Id]));
		if (message.isCommitted === true) {
			if (waiting?.Tx === undefined) continue;
			const inbox = Inbox.map((each) => (each === waiting ? { ...waiting, Tx: undefined } : each));
			record = withInbox(record, inbox);
		} else if (waiting === undefined) {
			const longer = withOne(record, message, bytesOf);
			if (longer === undefined || (request.isSentAgain === true && !full.isEmpty())) full.add(message);
			else record = longer;
		}
	}
	record = applied(record, updatedTime, request);
	const { Inbox = [] } = record.Meta;
	const waiting = Inbox.map(({ Id }) => Id);
	const outcomes = messages.map((message): SendOutcome => {
		if (full.has(message)) return "full";
		return isAmong(message.Id, waiting) ? "queued" : "applied";
	});
	// Write nothing if nothing has changed. Otherwise an `isCommitted` message would recreate the record of a user who
	// was erased in the meantime.
	if (record === admission.record) return { record, outcomes };
	return { write: record.Data === undefined ? placeholderOf(record) : record, record, outcomes };
}

/** The result of {@link withdraw}. */
export type WithdrawDecision =
	{ readonly write: StoredRecord } | { readonly write?: undefined; readonly keep: "notThere" };

/**
 * Removes the message of an aborted transaction from an inbox.
 *
 * Safe to repeat or apply late: it removes only a message that still waits for that transaction.
 */
export function withdraw(value: unknown, { Id, Tx }: StoredMessage): WithdrawDecision {
	const shape = shapeOf(value);
	if (shape.kind !== "record") return { keep: "notThere" };
	const { Inbox = [] } = shape.record.Meta;
	const left = Inbox.filter((each) => each.Id !== Id || each.Tx !== Tx);
	return left.size() === Inbox.size() ? { keep: "notThere" } : { write: withInbox(shape.record, left) };
}

/**
 * Returns the value to store when the admin CLI sends messages to a user who has never played. The CLI does not know
 * the game's defaults, so the first load creates the real record and takes over these messages.
 *
 * The CLI also cannot know whether the game is migrating from another library, whose servers would overwrite the
 * messages. So the value has the fields that keep ProfileStore and Lapis from loading it. Pure.
 */
export function placeholderOf({ Meta }: StoredRecord): StoredRecord {
	return { ...KEEPS_OUT_PROFILE_STORE, ...KEEPS_OUT_LAPIS, Data: {}, Meta: { ...Meta, IsNew: true } };
}
