import { Keeper } from "../message/keeper";
import { Messenger, Reach } from "../message/messenger";
import { UserLike } from "../platform/user";
import { StoredRecord } from "../record/types";
import { ResolverContext } from "../recovery/context";
import { Result } from "../result";
import { Acquirer } from "../session/acquirer";
import { earlierChangesOf } from "../session/earlierChanges";
import { KeySlots } from "../session/keySlots";
import { Session } from "../session/session";
import { Keys } from "./keys";

/** What messages need of their driver. */
export interface MessageParts<T extends object> {
	readonly context: ResolverContext<T>;
	readonly slots: KeySlots<T>;
	readonly acquirer: Acquirer<T>;
	readonly keys: Keys;
	/** Opens a key that no living server has. Yields. */
	readonly open: (key: string) => Result<Session<T>>;
}

/** A driver's side of messages: they reach the profiles that are open here, whoever sends them. */
export class MessageLink<T extends object> implements Reach {
	public readonly messenger: Messenger<T>;

	public constructor(private readonly parts: MessageParts<T>) {
		this.messenger = new Messenger(parts.context, this);
	}

	/** The store is this driver's: from now on it forwards the kept messages that it meets. Does not yield. */
	public start(): void {
		new Keeper(this.messenger).start();
	}

	public keyOf(to: number | string | UserLike): Result<string> {
		return this.parts.keys.ofRecipient(to);
	}

	public hand(key: string, record: StoredRecord): boolean {
		const slot = this.parts.slots.get(key);
		const { Lock } = record;
		if (slot === undefined || Lock === undefined) return false;
		const { session } = slot;
		if (session?.lock.is(Lock) === true) {
			session.inbox.receive(record.Meta.Inbox);
			return true;
		}
		if (session !== undefined || Lock.JobId !== this.parts.context.jobId) return false;
		// The load may have read the record before the message came.
		this.parts.context.store.platform.task.spawn(() => this.poll(key));
		return true;
	}

	public takeOver(key: string): boolean {
		const opened = this.parts.open(key);
		return opened.success && opened.value.profile.release().success;
	}

	public awaitEarlier(): void {
		earlierChangesOf(this.parts.context.store.platform).awaitWritten();
	}

	public poll(key: string): void {
		this.sessionOf(key)?.inbox.read();
	}

	public save(key: string, id: string): boolean {
		return this.sessionOf(key)?.inbox.store(id) === true;
	}

	/**
	 * Another server says that the record of `key` has new messages for the session with this lock. `requester` waits until
	 * they are stored. Yields.
	 */
	public receive(key: string, token: string, requester: string | undefined): void {
		const { context, acquirer } = this.parts;
		const session = this.sessionOf(key);
		if (session?.lock.owns(token) === true) {
			session.inbox.read();
			if (requester !== undefined) session.profile.save();
		} else if (session === undefined) {
			// Nobody here would ever give up that lock.
			acquirer.clearOrphan(key, token);
		}
		if (requester !== undefined) context.handoff?.reply(context.store.place, key, requester);
	}

	/** The session of a key, once its load has ended. Yields until then. */
	private sessionOf(key: string): Session<T> | undefined {
		const slot = this.parts.slots.get(key);
		slot?.changes.until(() => slot.session !== undefined || this.parts.slots.get(key) !== slot);
		return slot?.session;
	}
}
