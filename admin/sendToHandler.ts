import {
	asTransform,
	BatonError,
	Change,
	err,
	hasRoomFor,
	isAmong,
	isForeign,
	isShared,
	messageId,
	ok,
	RawRecord,
	RecordInfo,
	recordIn,
	Result,
	sentIds,
	sessionTopic,
	StoredMessage,
	StoredRecord,
	TIMES,
	updatesOf,
	withWholeLists,
} from "../src/internal";
import { DeskStore } from "./deskStore";
import { reopenedPlaceholder, withoutWaiting, withUpdate } from "./globalUpdates";
import { holderOf, partsOfId } from "./look";
import { refusalOfNewKey } from "./newKey";
import { SendRequest } from "./send";
import { Sent } from "./types";

/** ProfileStore drops the oldest message of a longer queue. */
const MAX_UPDATES = 1000;

interface Decision {
	readonly write?: RawRecord;
	/** The message's stored id, if the record has already received it. */
	readonly knownAs?: string;
	readonly refusal?: readonly [kind: "invalid_record" | "inbox_full" | "busy", why: string];
}

/** Returns the error for a handler's message to a record that a driver has imported. Only a drop-in reads such messages. */
function importedText(isWaiting: boolean): string {
	const fix = isWaiting
		? "The same id was already sent with --to driver and waits there, so nothing more is needed"
		: "Send it with --to driver, under the same id";
	return (
		`a DataDriver has imported or created the record, and reads no messages for handlers. ${fix}. Only if your ` +
		"game has gone back to Baton's ProfileStore or ProfileService, add --even-if-imported (the option evenIfImported)"
	);
}

/** The send's transform. Idempotent, because the record remembers the id. Pure. */
function decide(value: unknown, message: StoredMessage, evenIfImported: boolean): Decision {
	if (isForeign(value))
		return {
			refusal: [
				"invalid_record",
				"its value is not a ProfileStore or ProfileService record. Check --store and --key",
			],
		};
	const reopened = reopenedPlaceholder(value);
	const record = reopened ?? (value as RawRecord | undefined) ?? {};
	const { Meta, Lock } = record;
	if (value !== undefined && record.GlobalUpdates === undefined) {
		const why = "the record belongs to a DataDriver, which has no message handlers. Send it with --to driver";
		return { refusal: ["invalid_record", why] };
	}
	const isSame = (id: string): boolean => isAmong(id, [message.Id]);
	const knownAs = [...sentIds(record), ...(Meta?.MessageIds ?? [])].find(isSame);
	if (knownAs !== undefined) return reopened !== undefined ? { write: reopened } : { knownAs };
	const isWaiting = Meta?.Inbox?.some(({ Id }) => isSame(Id)) === true;
	if (recordIn(value) !== undefined && !isShared(value) && !evenIfImported)
		return { refusal: ["invalid_record", importedText(isWaiting)] };
	// A message sent to a driver by mistake can be redirected, unless a session may have applied it in memory.
	if (Lock !== undefined && isWaiting) {
		const why = `a message with this id is waiting for a DataDriver, and server ${Lock.JobId} holds the session lock. Send it again once the player has left`;
		return { refusal: ["busy", why] };
	}
	if (updatesOf(record)[1].size() >= MAX_UPDATES || !hasRoomFor(message.Id, sentIds(record))) {
		const why = `${MAX_UPDATES} messages wait there, or it has had 200 in ten minutes. Send it again later`;
		return { refusal: ["inbox_full", why] };
	}
	return { write: withUpdate(withoutWaiting(record, message.Id), message) };
}

/** Builds a write that changes only the messages, so that it neither ends a session nor renews a lock. Pure. */
function changeOf<R>(
	write: RawRecord,
	value: unknown,
	info: RecordInfo | undefined,
	userId: number | undefined,
	report: R,
): Change<R> {
	const whole = withWholeLists(write);
	const noted =
		recordIn(whole) !== undefined
			? asTransform(() => ({ write: whole as StoredRecord }))(value, info).write
			: whole;
	const userIds = info?.userIds ?? (userId !== undefined ? [userId] : []);
	return { write: noted, userIds, metadata: info?.metadata ?? {}, report };
}

/** Whether a server that is probably alive has the record, and whether that runs the original library. Pure. */
function presenceOf({ Lock, MetaData }: RawRecord, now: number): Pick<Sent, "isOnline" | "isOnOldServer"> {
	const session = MetaData?.ActiveSession;
	const isOld = typeIs(session, "table") && (Lock === undefined || session[2] !== Lock.Token);
	if (isOld) {
		const isAlive = (MetaData!.LastUpdate ?? now) + TIMES.ProfileStore.deadSeconds > now;
		return { isOnline: isAlive, isOnOldServer: isAlive ? true : undefined };
	}
	return { isOnline: Lock !== undefined && Lock.Tx !== true && holderOf(Lock, Lock.Time).deadAt > now };
}

/**
 * Sends a message as ProfileStore's `MessageAsync` does, but once for each id. `now` is the store's time. Yields. Errors:
 * `invalid_data`, `invalid_record`, `not_found`, `inbox_full`, `busy`, `unknown_outcome`, `roblox`.
 */
export function sendToHandler(desk: DeskStore, key: string, request: SendRequest, now: number): Result<Sent> {
	const { raw, platform, publisher } = desk;
	const { name, id, create, evenIfImported = false } = request;
	const details = { store: raw.name, key };
	const envelope = desk.messenger.envelope(key, name, request.value);
	if (!envelope.success) return envelope;
	const Id = messageId(now, id ?? platform.http.GenerateGUID(false), id === undefined);
	const message = { Id, Name: name, Value: envelope.value.value };
	const userId = desk.keys.userOf(key);
	let hasWritten = false as boolean;
	const attempt = () =>
		raw.update<Result<[Sent, RawRecord]>>(key, "caller", (value, info) => {
			const { write, knownAs, refusal } = decide(value, message, evenIfImported);
			if (refusal !== undefined) {
				const text = `Baton: nothing was sent to "${key}" in store "${raw.name}": ${refusal[1]}`;
				return { report: err(new BatonError(refusal[0], text, details)) };
			}
			const record = write ?? (value as RawRecord);
			const hasRecord = record.Data !== undefined;
			if (write !== undefined && !hasRecord && create !== true)
				return { report: err(refusalOfNewKey(desk, key)) };
			// After a write attempt, the stored id may be this call's own, so it must not count as a repeat.
			const usedAt = knownAs !== undefined && !hasWritten ? partsOfId(knownAs).sentAt : undefined;
			const sent: Sent = { key, hasRecord, ...presenceOf(record, now), repeated: usedAt !== undefined, usedAt };
			const report = ok<[Sent, RawRecord]>([sent, record]);
			if (write === undefined) return { report };
			hasWritten = true;
			return changeOf(write, value, info, userId, report);
		});
	const answer = raw.retried(attempt);
	if (!answer.success) {
		if (!hasWritten || answer.error.retryable === false) return answer;
		const text = `Baton: the message to "${key}" in store "${raw.name}" may or may not have been sent. If it has an id, it is safe to send again. ${answer.error.message}`;
		return err(new BatonError("unknown_outcome", text, { ...details, cause: answer.error }));
	}
	const { report } = answer.value;
	if (!report.success) return report;
	const [sent, { Lock }] = report.value;
	// The original libraries do not listen to the texts that Open Cloud publishes.
	if (sent.isOnline && sent.isOnOldServer !== true && !sent.repeated)
		platform.task.spawn(() => publisher.publish(sessionTopic(Lock!.Token), {}));
	return ok(sent);
}
