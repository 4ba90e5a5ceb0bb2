import { Result } from "../../result";
import { Entered, entryOf, Obstacle, RecordRules } from "../entry";
import { FoundElsewhere, LegacyKeyInfo } from "../../legacy/importLegacy";
import { Delivered, withInbox, withOne, withDelivered } from "./inbox";
import { compareMigrations } from "../../data/migrations";
import { isAmong } from "./messageIds";
import { Claim } from "../ownership";
import { shapeOf } from "../shape";
import { StoredMessage, StoredRecord } from "../types";
import { KEEPS_OUT_LAPIS } from "../../legacy/fromLapis";
import { KEEPS_OUT_PROFILE_STORE } from "../../legacy/fromProfileStore";
import { MESSAGES } from "../../util/timing";

/** A message on its way. */
export interface SentMessage extends StoredMessage {
	/**
	 * The message waits in the record already, for its transaction. That is committed, so the message counts from now on.
	 * If the message is not there any more, somebody else has seen to that.
	 */
	readonly isCommitted?: boolean;
}

/** Everything that a send goes by. */
export interface SendRequest extends RecordRules {
	/** What is sent, in order. */
	readonly messages: ReadonlyArray<SentMessage>;
	/** Whether those after a message without room wait with it, since it will be sent again. */
	readonly isSentAgain?: boolean;
	/** Who sends. It takes no lock, but a record of another library may be under one. */
	readonly claim: Claim;
	/** As in `Knowledge`. */
	readonly elsewhere?: FoundElsewhere;
	readonly keyInfo?: LegacyKeyInfo;
	/** The size of a message, in bytes of JSON text. Pure. */
	readonly bytesOf: (message: StoredMessage) => number;
	/** The data of a record, in this server's format, with the effect of the messages that wait there. Pure. */
	readonly deliver: (record: StoredRecord) => Result<Delivered>;
}

/** What became of one message. `full`: it was not sent, since the record takes no more. */
export type SendOutcome = "applied" | "queued" | "full";

export type SendDecision =
	| {
			readonly write?: StoredRecord;
			readonly keep?: undefined;
			/** The record as it is now. */
			readonly record: StoredRecord;
			/** In the order of the messages. */
			readonly outcomes: ReadonlyArray<SendOutcome>;
	  }
	/** The stored value is no record of Baton, and cannot become one now. */
	| ({ readonly write?: undefined } & Obstacle);

/** Whether the data of a record may be changed by whoever sends: nobody has it, is about to, or can come back to it. */
function isFree(record: StoredRecord, updatedTime: number | undefined, request: SendRequest): boolean {
	const { Data, Lock, Pending, Meta } = record;
	if (Data === undefined || Lock !== undefined || Pending !== undefined || Meta.PendingTransaction !== undefined)
		return false;
	// A gift must not migrate the record: older servers, where its player may join next, would refuse the record then.
	if (compareMigrations(Meta.Migrations, request.migrations) !== "same") return false;
	const { storeNow, wallNow } = request.claim;
	if (Meta.ReleasedToken === undefined || updatedTime === undefined) return true;
	return (storeNow ?? wallNow) - updatedTime > MESSAGES.afterRelease;
}

/** The record with all that waits applied, if nobody has it. */
function applied(record: StoredRecord, updatedTime: number | undefined, request: SendRequest): StoredRecord {
	if (record.Meta.Inbox === undefined || !isFree(record, updatedTime, request)) return record;
	const delivered = request.deliver(record);
	if (!delivered.success || delivered.value.taken.isEmpty()) return record;
	const after = withDelivered(record, delivered.value);
	// Nobody may go on from the data as they were before.
	return { ...after, Meta: { ...after.Meta, ReleasedToken: undefined } };
}

/**
 * Sends messages to whoever has a record. They are put into its inbox. If nobody has the record, all that waits there is
 * applied in the same write. Lock, turn and number stay as they are. If nothing is stored, the record is made.
 *
 * Harmless when it crashes, runs again or lands late: a record knows the id of every message that it has seen.
 */
export function sendTo(value: unknown, updatedTime: number | undefined, request: SendRequest): SendDecision {
	const { messages, bytesOf, claim, elsewhere, keyInfo } = request;
	const shape = shapeOf(value);
	// A record that is there gets its messages whatever stands in the way of its data.
	const entry: Entered | Obstacle =
		shape.kind === "record"
			? { record: shape.record, from: "record", isSettled: false }
			: (entryOf(value, updatedTime, request, { claim, elsewhere, keyInfo }) as Entered | Obstacle);
	if (entry.keep !== undefined) return entry;
	// What waits makes room first: nobody else will, as long as the player stays away.
	let record = applied(entry.record, updatedTime, request);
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
	// Nothing is made for a message that is gone with its record, since the user was erased.
	if (record === entry.record) return { record, outcomes };
	return { write: record.Data === undefined ? placeholderOf(record) : record, record, outcomes };
}

/** How a message of an aborted transaction left the record. */
export type WithdrawDecision =
	{ readonly write: StoredRecord } | { readonly write?: undefined; readonly keep: "notThere" };

/**
 * Takes back a message whose transaction is off.
 *
 * Harmless when it crashes, runs again or lands late: it removes only a message that still waits for that transaction.
 */
export function withdraw(value: unknown, { Id, Tx }: StoredMessage): WithdrawDecision {
	const shape = shapeOf(value);
	if (shape.kind !== "record") return { keep: "notThere" };
	const { Inbox = [] } = shape.record.Meta;
	const left = Inbox.filter((each) => each.Id !== Id || each.Tx !== Tx);
	return left.size() === Inbox.size() ? { keep: "notThere" } : { write: withInbox(shape.record, left) };
}

/**
 * What is stored if somebody outside the game has sent messages to a user who has never played. The sender does not know how
 * the game's data begin. The first load makes the real record, with these messages.
 *
 * The sender does not know either whether the game moves over from another library just now. An old server that met the
 * messages would replace them with a profile of its own. So the record keeps both libraries out. Pure.
 */
export function placeholderOf({ Meta }: StoredRecord): StoredRecord {
	return { ...KEEPS_OUT_PROFILE_STORE, ...KEEPS_OUT_LAPIS, Data: {}, Meta: { ...Meta, IsNew: true } };
}
