import { SeededRandom } from "../../../kit/cloud/random";
import { isKept, KEPT, withDelivered, withInbox } from "../../../src/record/inbox/inbox";
import { dropKept, keep } from "../../../src/record/inbox/kept";
import { messageId, sentAt } from "../../../src/record/inbox/messageIds";
import { SentMessage, sendTo, withdraw } from "../../../src/record/inbox/sendTo";
import { SHARED } from "../../../src/record/migrations";
import { hasId, receiptId, withId } from "../../../src/record/transactionIds";
import { StoredMessage, StoredRecord } from "../../../src/record/types";
import { hasPayments, sourceOf, withIdsAndInboxOf } from "../../../src/repair/idsAndInbox";
import { standInFor, withDataOf } from "../../../src/repair/restore";
import { ok } from "../../../src/result";
import { RawRecord, withTemplate } from "../../../src/shareWith/rawRecord";
import { claim } from "../record/records";

/** The player's data: the name of every gift and purchase, once for each time that it was paid. */
type Paid = ReadonlyArray<string>;

type Action = readonly [name: string, weight: number, act: () => unknown];

/** A version, a view or an undo's copy, and when it was written. */
interface Copy {
	readonly record: StoredRecord;
	readonly at: number;
}

/** How often the two known faults have occurred, and how many writes have replaced the data. */
export interface Tally {
	replacements: number;
	/** A restore and its undo have paid twice, because 200 of the game's ids had evicted the message's id. */
	evicted: number;
	/** An overwrite has erased a message that its sender applied after the view was read. */
	appliedOffline: number;
}

const KEPT_IDS = 200;
const BLANK: StoredRecord = { Data: [], Meta: { Turn: 0, Migrations: [SHARED], KeepsOut: SHARED } };

const paidIn = (record?: StoredRecord): Paid => (record?.Data ?? []) as Paid;
const inboxOf = (record?: StoredRecord) => record?.Meta.Inbox ?? [];
const giftOf = ({ Value }: StoredMessage) => Value as string;
const outgoingIn = (record?: StoredRecord) =>
	inboxOf(record)
		.mapFiltered((each) => (isKept(each) ? each.Id : undefined))
		.join();

function deliver(record: StoredRecord) {
	const taken = inboxOf(record).filter((each) => each.Tx === undefined && !isKept(each));
	return { data: [...paidIn(record), ...taken.map(giftOf)], taken };
}

/** One player's random history, played on the pure functions. Throws if a gift is paid twice or dropped. */
export class History {
	public readonly steps = new Array<string>();
	private record?: StoredRecord = BLANK;
	private now = 1_000_000;
	private count = 0;
	private readonly versions = new Array<Copy>();
	private view?: Copy;
	private undo?: Copy;
	/** When each gift arrived. */
	private readonly arrivals = new Map<string, number>();
	/** When a sender applied each gift to the offline player. */
	private readonly offline = new Map<string, number>();
	private readonly gameIds = new Array<string>();
	private readonly purchases = new Array<string>();
	/** Each transaction's outcome, and whether its marker still exists. */
	private readonly markers = new Map<string, { readonly isCommitted: boolean; isRemoved: boolean }>();
	private hasEnded = false;

	public constructor(
		private readonly random: SeededRandom,
		private readonly tally: Tally,
	) {}

	/** With `hasFlood`, the player gets as many messages with the game's ids as a record remembers, and little else. */
	public play(length: number, hasFlood: boolean): void {
		const common: Array<Action> = [
			["send", 5, () => this.send(this.random.chance(0.4))],
			["join", 4, () => this.join()],
			["restore", 3, () => this.restore(this.snapshotOf(this.pick(this.versions)))],
			["undo", 2, () => this.undo && this.restore(this.undo)],
		];
		const others: Array<Action> = [
			["resend", 1, () => this.resend()],
			["buy", 1, () => this.buy()],
			["trade with a gift", 1, () => this.bind()],
			["settle trades", 1, () => this.settle()],
			["keep a gift", 1, () => this.keepGift()],
			["forward a gift", 0.5, () => this.forward()],
			["wipe", 0.7, () => (this.record = undefined)],
			["read a view", 1, () => (this.view = this.versions[this.versions.size() - 1])],
			["overwrite with the view", 1, () => this.view && this.overwrite(this.view, false)],
			["overwrite with a version", 1, () => this.overwrite(this.pick(this.versions), true)],
		];
		const flood: Action = ["flood", 1, () => this.flood()];
		const actions = [...common, ...(hasFlood ? [flood] : others)];
		const total = actions.reduce((sum, [, weight]) => sum + weight, 0);
		this.versions.push({ record: BLANK, at: this.now });
		while (this.steps.size() < length && !this.hasEnded) {
			this.now += this.pick([5, 120, 3600, 3600]);
			let drawn = this.random.between(0, total);
			const [name, , act] = actions.find(([, weight]) => (drawn -= weight) < 0)!;
			this.steps.push(name);
			const before = this.record;
			act();
			if (this.record !== before && this.record !== undefined)
				this.versions.push({ record: this.record, at: this.now });
			const twice = this.duplicate();
			assert(this.hasEnded || twice === undefined, `${twice} is paid twice, or although it was aborted`);
		}
	}

	private pick<V extends defined>(values: ReadonlyArray<V>): V {
		return values[this.random.integer(0, values.size() - 1)];
	}

	private nextName(): string {
		return `gift${++this.count}`;
	}

	/** Returns the gifts that a record has paid or will pay. */
	private giftsIn(record: StoredRecord | undefined): Paid {
		const willPay = ({ Tx }: StoredMessage): boolean => {
			const marker = Tx !== undefined ? this.markers.get(Tx) : undefined;
			return marker === undefined || (marker.isCommitted && !marker.isRemoved);
		};
		const waiting = inboxOf(record).filter((each) => !isKept(each) && willPay(each));
		return [...paidIn(record), ...waiting.map(giftOf)];
	}

	private duplicate(): string | undefined {
		const seen = new Set<string>();
		return this.giftsIn(this.record).find(
			(gift) => seen.has(gift) || this.markers.get(gift)?.isCommitted === false || !seen.add(gift),
		);
	}

	/** Makes a write that keeps the data, and so must drop no gift. */
	private write(record: StoredRecord | undefined): void {
		if (record === undefined) return;
		const after = new Set(this.giftsIn(record));
		const lost = this.giftsIn(this.record).find((gift) => !after.has(gift));
		assert(lost === undefined, `${lost} is dropped`);
		this.record = record;
	}

	/** A game server applies the messages of an offline player. The admin CLI cannot. */
	private post(message: SentMessage, isByGame: boolean): void {
		const record = this.record ?? BLANK;
		const { write } = sendTo(record, undefined, {
			messages: [message],
			claim: claim({ storeNow: this.now }),
			defaults: [],
			migrations: [SHARED],
			bytesOf: () => 100,
			deliver: (each) => ok(isByGame ? deliver(each) : { data: each.Data, taken: [] }),
		});
		if (write === undefined) return;
		if (!this.arrivals.has(giftOf(message))) this.arrivals.set(giftOf(message), this.now);
		for (const gift of paidIn(write)) if (!paidIn(record).includes(gift)) this.offline.set(gift, this.now);
		this.write(write);
	}

	private send(hasGameId: boolean): void {
		const gift = this.nextName();
		if (hasGameId) this.gameIds.push(gift);
		// A sender that retries a message keeps its id.
		const age = this.random.chance(0.1) ? 3000 : 0;
		const Id = messageId(this.now - age, gift, !hasGameId);
		this.post({ Id, Name: "gift", Value: gift }, this.random.chance(0.3));
	}

	private resend(): void {
		if (this.gameIds.isEmpty()) return;
		const gift = this.pick(this.gameIds);
		this.post({ Id: messageId(this.now, gift, false), Name: "gift", Value: gift }, false);
	}

	/** Applies 200 messages with the game's ids and two without, whose data is not tracked. No id is resent after that. */
	private flood(): void {
		const record = this.record ?? BLANK;
		const taken = new Array<StoredMessage>();
		for (const _ of $range(1, KEPT_IDS))
			taken.push({ Id: messageId(this.now - 3000, this.nextName(), false), Name: "gift" });
		for (const age of [3000, 0]) taken.push({ Id: messageId(this.now - age, this.nextName(), true), Name: "gift" });
		this.gameIds.clear();
		this.write(withDelivered(withInbox(record, [...inboxOf(record), ...taken]), { data: record.Data, taken }));
	}

	private join(): void {
		this.write(this.record ?? BLANK);
		for (const message of inboxOf(this.record)) if (message.Tx !== undefined) this.resolve(message);
		this.write(withDelivered(this.record!, deliver(this.record!)));
	}

	/** Frees or withdraws a bound message. A missing marker counts as aborted. */
	private resolve(message: StoredMessage): void {
		const { isCommitted, isRemoved } = this.markers.get(message.Tx!)!;
		if (isCommitted && !isRemoved) this.post({ ...message, isCommitted }, false);
		else this.write(withdraw(this.record, message).write);
	}

	private buy(): void {
		if (this.purchases.isEmpty() || this.random.chance(0.5)) this.purchases.push(this.nextName());
		const [purchase, record] = [this.pick(this.purchases), this.record ?? BLANK];
		if (hasId(record, receiptId(purchase))) return;
		const TransactionIds = withId(record.Meta.TransactionIds, receiptId(purchase));
		this.write({ ...record, Data: [...paidIn(record), purchase], Meta: { ...record.Meta, TransactionIds } });
	}

	private bind(): void {
		const gift = this.nextName();
		this.markers.set(gift, { isCommitted: this.random.chance(0.7), isRemoved: false });
		this.post({ Id: messageId(this.now, gift, true), Name: "gift", Value: gift, Tx: gift }, false);
	}

	private settle(): void {
		for (const message of inboxOf(this.record)) if (message.Tx !== undefined) this.resolve(message);
		for (const [, marker] of this.markers) marker.isRemoved = true;
	}

	private keepGift(): void {
		const Id = messageId(this.now, this.nextName(), true);
		this.write(keep(this.record, [{ Id, Name: KEPT, Value: { Place: "Store", Key: "Friend" } }]).write);
	}

	private forward(): void {
		const kept = inboxOf(this.record).find(isKept);
		if (kept !== undefined) this.write(dropKept(this.record, kept.Id).write);
	}

	/** Like `snapshotAt`, which finds even a removed marker's outcome. */
	private snapshotOf({ record, at }: Copy): Copy {
		const isIncoming = (each: StoredMessage): boolean =>
			!isKept(each) && (each.Tx === undefined || this.markers.get(each.Tx)!.isCommitted);
		const inbox = inboxOf(record).filter(isIncoming);
		return {
			record: withInbox(
				record,
				inbox.map((each) => ({ ...each, Tx: undefined })),
			),
			at,
		};
	}

	private restore(copy: Copy): void {
		const before = this.record;
		const snapshot = { record: copy.record, info: { userIds: [], metadata: {}, updatedTime: copy.at } };
		this.replace(copy, true, withDataOf(snapshot, before ?? standInFor(copy.record, undefined), "restore"));
		this.undo = before && { record: before, at: this.now };
	}

	private overwrite(copy: Copy, isVersion: boolean): void {
		const { Data } = copy.record;
		const before = paidIn(this.record);
		const source = { ...sourceOf(copy.record, copy.at), putsBack: !isVersion };
		const written: RawRecord = { ...withTemplate(this.record ?? {}, Data as object, this.now), Data };
		const { Meta = BLANK.Meta } = hasPayments(source) ? withIdsAndInboxOf(source, written) : written;
		this.replace(copy, !isVersion, { Data, Meta });
		const after = this.giftsIn(this.record);
		const isErased = (gift: string) => (this.offline.get(gift) ?? 0) > copy.at && !after.includes(gift);
		if (!isVersion && before.some(isErased)) this.tally.appliedOffline += 1;
	}

	/** Makes a write that stores the data of `copy`. It may drop only gifts that were applied, or rolled back earlier. */
	private replace(copy: Copy, putsBack: boolean, record: StoredRecord): void {
		const before = this.record;
		this.record = record;
		this.tally.replacements += 1;
		const [inCopy, after] = [this.giftsIn(copy.record), this.giftsIn(record)];
		const wasRolledBack = (gift: string): boolean => this.arrivals.get(gift)! < copy.at && !inCopy.includes(gift);
		const waiting = this.giftsIn(before).filter((gift) => !paidIn(before).includes(gift) && !wasRolledBack(gift));
		// The marker of a bound message may be gone, but the current record can show that it was committed.
		const applied = before?.Meta.MessageIds ?? [];
		const committed = inboxOf(copy.record).filter(({ Id, Tx }) => Tx !== undefined && applied.includes(Id));
		const owed = putsBack ? [...waiting, ...inCopy, ...committed.map(giftOf)] : waiting;
		const lost = owed.find((gift) => !after.includes(gift));
		assert(lost === undefined, `${lost} is dropped`);
		assert(outgoingIn(record) === outgoingIn(before), "the outgoing gifts have changed");
		this.exemptEvicted(copy);
	}

	/** Ends the history at the first known fault: the ids of `copy` are full, and none is the repeated message's. */
	private exemptEvicted({ record }: Copy): void {
		const twice = this.duplicate();
		const message = inboxOf(this.record).find((each) => each.Value === twice);
		const ids = record.Meta.MessageIds ?? [];
		if (twice === undefined || message === undefined || ids.size() < KEPT_IDS - 1) return;
		if (!ids.some((id) => sentAt(id) > sentAt(message.Id))) return;
		this.tally.evicted += 1;
		this.hasEnded = true;
	}
}
