import { BatonError } from "../errors";
import { KEPT } from "../record/inbox/inbox";
import { claimKept, dropKept, keep, KeptDecision, KeptValue } from "../record/inbox/kept";
import { invalidRecord } from "../record/recordErrors";
import { asTransform } from "../record/shape";
import { StoredMessage } from "../record/types";
import { err, ok, Result } from "../result";
import { perPlatform } from "../util/perPlatform";
import { retried } from "../util/threads/operation";
import { MESSAGES } from "../util/timing";
import { carriersOf } from "./carrier";
import { Envelope, Messenger } from "./messenger";

/** Seconds before the first try to forward a message, and between two tries. */
const [FIRST_SECONDS, FORWARD_SECONDS] = [1, 30];

/** A kept message that this server forwards. */
interface Forwarding {
	/** The sender's record, and the message's id there. */
	readonly key: string;
	readonly id: string;
	/** The message as last read, or undefined once it has been removed from the sender's record. */
	kept?: KeptValue;
	/** When the message was last seen, on the platform's clock. */
	metAt: number;
}

/** A server's keepers, by store name and scope. */
export const keepersOf = perPlatform(() => new Map<string, Keeper>());

/**
 * Keeps a transaction's message in its sender's record if the recipient's refuses it, and forwards it later. Otherwise a
 * player could abort a commit, and the edits on top of it, by filling an inbox.
 */
export class Keeper {
	private readonly forwardings = new Map<string, Forwarding>();

	public constructor(public readonly messenger: Messenger<object>) {}

	/** Registers this keeper and its messenger for their store. Does not yield. */
	public start(): void {
		const { store, messages } = this.messenger.context;
		keepersOf(store.platform).set(store.place, this);
		carriersOf(store.platform).set(store.place, this.messenger);
		messages.onKept = (key, message) => this.meet(key, message);
	}

	/** Wraps a message of transaction `tx` to the store `place`, for keeping in the sender's record. Does not yield. */
	public wrap(place: string, { key, userId, name, value }: Envelope, tx: string): StoredMessage {
		const { store } = this.messenger.context;
		const kept: KeptValue = { Place: place, Key: key, UserId: userId, Name: name, Value: value };
		return this.messenger.bound({ name: KEPT, value: kept }, tx, store.now() ?? store.platform.time());
	}

	/** Stores wrapped messages in the record of `key`, in one write. Yields. Errors: `roblox`, `invalid_record`. */
	public keep(key: string, messages: ReadonlyArray<StoredMessage>): Result<undefined> {
		const { store, retry } = this.messenger.context;
		const transform = asTransform((value) => keep(value, messages));
		// `operation` blocks late runs of the transform, which could re-add a message that was already forwarded.
		const answer = retried(store.platform, retry, (operation) => store.update(key, "caller", transform, operation));
		if (!answer.success) return answer;
		if (answer.value.report.isLost !== true) return ok(undefined);
		const { type: kind, message } = invalidRecord(store.name, key, "it was removed or replaced");
		return err(new BatonError(kind, message, { store: store.name, key, retryable: false }));
	}

	/** Starts forwarding a committed message that is kept in the record of `key`. Does not yield. */
	public meet(key: string, { Id: id, Value }: StoredMessage): void {
		const { context } = this.messenger;
		const { clock, task: taskLibrary } = context.store.platform;
		const known = this.forwardings.get(id);
		if (known !== undefined) {
			known.metAt = clock();
			return;
		}
		const forwarding: Forwarding = { key, id, kept: Value as KeptValue, metAt: clock() };
		this.forwardings.set(id, forwarding);
		taskLibrary.delay(FIRST_SECONDS, () => {
			while (forwarding.kept !== undefined && !context.isClosing && clock() - forwarding.metAt < MESSAGES.care) {
				this.forward(forwarding, forwarding.kept);
				// Wait after the last attempt too, or a stale copy of the inbox could restart the forwarding.
				taskLibrary.wait(FORWARD_SECONDS);
			}
			this.forwardings.delete(id);
		});
	}

	/**
	 * Moves the message with its own two-phase commit. Deduplicating by id is not enough: the sender may return long
	 * after the recipient's record has forgotten that id. Yields.
	 */
	private forward(forwarding: Forwarding, { Place, Key, UserId, Name, Value, Via }: KeptValue): void {
		const { markers, store } = this.messenger.context;
		const { id } = forwarding;
		const recipient = carriersOf(store.platform).get(Place);
		if (recipient === undefined || recipient.context.isClosing) return;

		// Abort any earlier attempt, unless it has already committed.
		const earlier = Via !== undefined ? markers.decide(Via, "aborted") : ok("aborted");
		if (!earlier.success) return;
		if (earlier.value === "committed") return this.change(forwarding, (value) => dropKept(value, id));

		// Prepare both records: first the recipient's, which is likely to refuse.
		const tx = store.platform.http.GenerateGUID(false);
		const binding = recipient.bind({ key: Key, userId: UserId, name: Name, value: Value }, tx);
		if (binding.problem === undefined) this.change(forwarding, (value) => claimKept(value, id, Via, tx));
		const { message } = binding;
		if (message === undefined) return;

		// Decide, and settle both.
		const outcome = forwarding.kept?.Via === tx ? markers.decide(tx, "committed") : ok("aborted");
		if (!outcome.success) return recipient.leave(Key, message);
		const isSettled = recipient.settle(Key, message, outcome.value === "committed");
		// Keep an aborted marker, or a delayed write could still commit.
		if (outcome.value !== "committed") return;
		this.change(forwarding, (value) => dropKept(value, id));
		if (isSettled && forwarding.kept === undefined) markers.remove(tx);
	}

	/** Updates the kept message in its sender's record, and refreshes `forwarding.kept`. Yields. */
	private change(forwarding: Forwarding, decide: (value: unknown) => KeptDecision): void {
		const answer = this.messenger.outbox.amend(forwarding.key, decide);
		if (!answer.success) return;
		const { kept, write } = answer.value;
		forwarding.kept = kept;
		// Notify the sender's session, which counts its kept messages.
		if (write !== undefined && kept === undefined) this.messenger.tellHolder(forwarding.key, write);
	}
}
