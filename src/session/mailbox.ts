import { DeepReadonly } from "../data/deepReadonly";
import { countKept } from "../record/inbox/kept";
import { MessageRules } from "../record/inbox/messageRules";
import { StoredMessage, StoredMeta } from "../record/types";

/** Bytes of applied messages from which a save is due. The next one may be minutes away, and an inbox holds 16 KB. */
const MOST_HELD_BYTES = 4096;

/** Applies each message of a session's inbox once, and knows which the record still has to drop. Nothing here yields. */
export class Mailbox<T extends object> {
	/** How many messages the record was last seen to keep for others. */
	public keptCount: number;
	/** Messages whose effect the current data have, and that may still wait in the record. */
	private held: ReadonlyArray<StoredMessage>;
	/** By id: the first version of the data that has the effect of a held message. */
	private readonly versions = new Map<string, number>();
	/** The inbox as last seen, until it is delivered. */
	private waiting: ReadonlyArray<StoredMessage>;
	/** Ids that are not applied again, since a view of the inbox may be old; and those of them that were refused. */
	private readonly done: Set<string>;
	private readonly refused = new Set<string>();

	/** The session begins with this record, and with data that have the effect of `taken`. */
	public constructor(
		private readonly rules: Pick<MessageRules<T>, "deliver" | "bytesOf">,
		private readonly key: string,
		{ Inbox = [], MessageIds = [] }: Pick<StoredMeta, "Inbox" | "MessageIds">,
		taken: ReadonlyArray<StoredMessage> = [],
	) {
		this.held = taken;
		this.waiting = Inbox;
		this.keptCount = countKept(Inbox);
		this.done = new Set([...MessageIds, ...taken.map(({ Id }) => Id)]);
	}

	/** The record's inbox was read, or written. */
	public receive(inbox: ReadonlyArray<StoredMessage> = []): void {
		this.waiting = inbox;
		this.keptCount = countKept(inbox);
	}

	/** `current` with the effect of the messages that wait, to become `version`; undefined if none was applied. */
	public deliver(current: DeepReadonly<T>, version = 0, recipient?: object): DeepReadonly<T> | undefined {
		if (this.waiting.isEmpty()) return undefined;
		const fresh = this.waiting.filter(({ Id }) => !this.done.has(Id));
		this.waiting = [];
		if (fresh.isEmpty()) return undefined;
		const { data, taken, refused } = this.rules.deliver(this.key, current, fresh, recipient);
		for (const { Id } of [...taken, ...refused]) this.done.add(Id);
		for (const { Id } of refused) this.refused.add(Id);
		for (const { Id } of taken) this.versions.set(Id, version);
		this.held = [...this.held, ...taken];
		return taken.isEmpty() ? undefined : data;
	}

	/** The ids that a save of this version of the data takes out of the inbox; undefined for none. */
	public heldIds(version = math.huge): ReadonlyArray<string> | undefined {
		if (this.held.isEmpty()) return undefined;
		const ids = this.held.mapFiltered(({ Id }) => ((this.versions.get(Id) ?? 0) <= version ? Id : undefined));
		return ids.isEmpty() ? undefined : ids;
	}

	/** An answered write has taken these out of the inbox. */
	public acknowledge(ids: ReadonlyArray<string> | undefined): void {
		if (ids === undefined) return;
		for (const id of ids) this.versions.delete(id);
		this.held = this.held.filter(({ Id }) => !ids.includes(Id));
	}

	public needsSave(): boolean {
		return this.held.reduce((sum, message) => sum + this.rules.bytesOf(message), 0) >= MOST_HELD_BYTES;
	}

	/** Whether the record may hold messages that this session has applied, or applies after a trade. */
	public hasUnsaved(): boolean {
		return !this.held.isEmpty() || !this.waiting.isEmpty();
	}

	public knows(id: string): boolean {
		return this.done.has(id);
	}

	/** Whether the record is known to have the effect of the message. */
	public hasStored(id: string): boolean {
		return this.done.has(id) && !this.refused.has(id) && !this.held.some(({ Id }) => Id === id);
	}
}
