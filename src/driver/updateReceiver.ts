import { NAME_LIMIT } from "../record/inbox/inbox";
import { MessageRules } from "../record/inbox/messageRules";
import { Session } from "../session/session";
import { closedBy } from "../session/state";
import { GlobalUpdate, SharedRecord } from "../shareWith/format";
import { messageFor, updateNumberOf, withUpdatesTaken } from "../shareWith/takenUpdates";
import { sameData } from "../util/sameData";

/** What a session has found out about the updates of its record. */
interface Progress {
	/** The updates that the next write moves to the inbox. */
	accepted: ReadonlyArray<GlobalUpdate>;
	/** The updates that the message's function has rejected, by number. The next load tries them again. */
	readonly rejected: Map<defined, GlobalUpdate>;
	/** The ids of the moved updates that the inbox had after the last write. */
	moved: ReadonlyArray<string>;
}

/**
 * Delivers the other library's messages to the driver's message that has `receiveShared` (rule S36). A session tries
 * the function on each update, its next write moves the accepted ones to the inbox, and another saves their effect.
 */
export class UpdateReceiver<T extends object> {
	/** By the token of the session lock. */
	private readonly locks = new Map<string, Progress>();

	public constructor(
		public readonly name: string,
		private readonly skipsLocked: boolean,
		private readonly rules: MessageRules<T>,
	) {}

	/** Returns a record that is about to be written, with the accepted updates in its inbox. Does not yield. */
	public withAccepted(record: SharedRecord, now: number): SharedRecord {
		const updates = record.Lock && this.locks.get(record.Lock.Token)?.accepted;
		if (updates === undefined) return record;
		return withUpdatesTaken(record, { name: this.name, updates, bytesOf: (each) => this.rules.bytesOf(each) }, now);
	}

	/** Processes a record that was stored under the lock of `session`. Yields while that session writes. */
	public receive(session: Session<T>, { Lock, Meta, GlobalUpdates }: SharedRecord): void {
		const { Token } = Lock!;
		if (closedBy(session.state) !== undefined) return;
		const progress = this.locks.get(Token) ?? { accepted: [], rejected: new Map(), moved: [] };
		this.locks.set(Token, progress);
		const { accepted, moved } = progress;
		progress.moved = (Meta.Inbox ?? []).mapFiltered(({ Id }) =>
			updateNumberOf(Id) !== undefined ? Id : undefined,
		);
		// The session saw this write's record before the updates were moved.
		const hasArrived = progress.moved.some((id) => !moved.includes(id));
		if (hasArrived) session.inbox.receive(Meta.Inbox);
		progress.accepted = typeIs(GlobalUpdates[1], "table") ? this.accept(session, GlobalUpdates[1], progress) : [];
		const hasMore = progress.accepted.some((update) => !accepted.some((known) => sameData(known, update)));
		// Save the effect at once, because servers without a driver do not see the inbox.
		if (hasArrived || hasMore) this.fetch(session);
	}

	/** Starts a write, whose response has the record's updates. Yields until no earlier write is in flight. */
	public fetch({ writes }: Session<T>): void {
		// A write that is already in flight may have missed the update, and would count as this one.
		writes.awaitQuiet("patient");
		writes.queue.keepUp();
	}

	public forget(token: string): void {
		this.locks.delete(token);
	}

	/** Returns the first updates that the function accepts in a row, as many as an inbox can hold. Changes no data. */
	private accept(
		session: Session<T>,
		waiting: ReadonlyArray<GlobalUpdate>,
		{ rejected }: Progress,
	): Array<GlobalUpdate> {
		const accepted = new Array<GlobalUpdate>();
		let data = session.live.latest;
		for (const update of waiting) {
			if (accepted.size() === NAME_LIMIT.messages) break;
			if (!typeIs(update, "table") || (this.skipsLocked && update[2] === true)) continue;
			if (sameData(rejected.get(update[0]), update)) continue;
			// Count the update as rejected until its function returns, so that a script timeout does not recur.
			rejected.set(update[0], update);
			const after = this.rules.preview(session.profile.key, data, messageFor(update, this.name, "", 0));
			if (after === undefined) continue;
			rejected.delete(update[0]);
			accepted.push(update);
			data = after;
		}
		return accepted;
	}
}
