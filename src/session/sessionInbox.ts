import { shareSeconds } from "../backend/readShare";
import { DeepReadonly } from "../data/deepReadonly";
import { BatonError } from "../errors";
import { StoredMessage } from "../record/types";
import { Lost, standingOf } from "../record/write";
import { Result } from "../result";
import { BackOff } from "../util/retry";
import { SharedCall } from "../util/sharedCall";
import { SessionContext } from "./context";
import { KeyTraffic } from "./keyTraffic";
import { Ledger } from "./ledger";
import { LiveData } from "./liveData";
import { Mailbox } from "./mailbox";
import { Profile } from "./profile";
import { closedBy, hasEnded, SessionState } from "./state";

/** What a {@link SessionInbox} asks of its session. Only `profile.save` yields. */
export interface InboxHost<T extends object> {
	readonly context: SessionContext<T>;
	readonly state: SessionState;
	readonly live: LiveData<DeepReadonly<T>>;
	readonly writes: { readonly traffic: KeyTraffic };
	readonly profile: Pick<Profile<T>, "key" | "save"> & { readonly isUpdating: boolean };
	/** A save is due once this version of the data is stable. */
	saveFrom?: number;
	lose(lost: Lost): BatonError;
}

/** Brings the messages in a session's record to its live data, when those can take them. */
export class SessionInbox<T extends object> {
	private reads?: SharedCall<true>;
	private retry?: { readonly backOff: BackOff; isPlanned: boolean };

	public constructor(
		private readonly host: InboxHost<T>,
		private readonly ledger: Pick<Ledger, "nextId">,
		private readonly mailbox: Mailbox<T>,
	) {}

	/** The record's inbox was read, or written. Does not yield. */
	public receive(inbox: ReadonlyArray<StoredMessage> | undefined): void {
		this.mailbox.receive(inbox);
		this.deliver();
	}

	/** Reads the record's inbox. Yields for one try. If that fails, others follow: the next save may be minutes away. */
	public read(): void {
		this.reads ??= new SharedCall<true>(this.host.context.store.platform, () => {
			const found = this.readOnce();
			if (found.success || found.error.retryable === false) this.retry = undefined;
			else this.readLater();
			return true;
		});
		this.reads.ask();
	}

	/** Saves the effect of a message. Yields. Returns whether the record is known to have it. */
	public store(id: string): boolean {
		// The load may have read the record before the message came.
		if (!this.mailbox.knows(id)) this.read();
		return this.host.profile.save().success && this.mailbox.hasStored(id);
	}

	/** Whether the data have the effect of a message that may still wait in the record. Does not yield. */
	public holds(id: string): boolean {
		return this.mailbox.heldIds()?.includes(id) === true;
	}

	/** Whether the record may hold messages that the session has applied, or applies after a commit. Does not yield. */
	public hasUnsaved(): boolean {
		return this.mailbox.hasUnsaved();
	}

	/** Applies the messages that wait, if the session takes changes now. Does not yield. */
	public deliver(): void {
		const { host, mailbox } = this;
		const { state, live } = host;
		// A store in memory answers at once. What the game's function returns would wipe the message.
		if (host.profile.isUpdating) {
			host.context.store.platform.task.defer(() => this.deliver());
			return;
		}
		// An undo would wipe them too.
		const isCommitting = live.commit !== undefined || (state.kind === "reserved" && state.phase !== "shared");
		if (isCommitting || closedBy(state) !== undefined) return;
		const data = mailbox.deliver(live.latest, live.version + 1, host.profile);
		if (data === undefined) return;
		if (mailbox.needsSave()) host.saveFrom ??= live.version + 1;
		live.change(data);
	}

	private readLater(): void {
		const { host } = this;
		const retry = (this.retry ??= { backOff: new BackOff(), isPlanned: false });
		if (retry.isPlanned || hasEnded(host.state)) return;
		retry.isPlanned = true;
		// A failed read may have taken quota. Half of the key's share is left to the game's own reads.
		const least = 2 * shareSeconds(host.writes.traffic.saveBytes(host.live.stable));
		host.context.store.platform.task.delay(math.max(retry.backOff.next(), least), () => {
			retry.isPlanned = false;
			if (this.retry === retry && !hasEnded(host.state)) this.read();
		});
	}

	private readOnce(): Result<unknown> {
		const { host } = this;
		// From before the read: a save that is answered meanwhile may have come after it.
		const id = this.ledger.nextId();
		const found = host.context.store.readSparing(host.profile.key, "caller");
		if (!found.success || hasEnded(host.state)) return found;
		const standing = standingOf(found.value?.value, id);
		// The messages in a record that another server has are for that server.
		if (standing.kind !== "lost") this.receive(standing.record.Meta.Inbox);
		else if (standing.why === "gone" || standing.why === "restored") host.lose(standing);
		return found;
	}
}
