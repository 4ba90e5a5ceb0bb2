import { StoredLock } from "../record/types";
import { Changes } from "../util/changes";
import { HANDOFF } from "../util/timing";
import { SessionContext } from "./context";
import { LiveData } from "./liveData";
import { ProfileName } from "./profileErrors";
import { isWrittenByTrade, SessionEvent, SessionState } from "./state";
import { Writer } from "./writer";

/** What a {@link SessionLock} asks of its session. Nothing here yields. */
export interface LockHost {
	readonly context: Pick<SessionContext<object>, "store" | "handoff" | "isClosing">;
	readonly name: ProfileName;
	readonly state: SessionState;
	readonly changes: Changes;
	readonly live: Pick<LiveData<object>, "stable" | "isStable" | "awaitStable">;
	readonly writes: Pick<
		Writer<object>,
		"ledger" | "queue" | "unsaved" | "tail" | "partOf" | "isFlaggedWrongly" | "lastLook" | "handedOn"
	>;
	dispatch(event: SessionEvent): void;
}

/** A session's lock, as handoff deals with it. A method yields only if it says so. */
export class SessionLock {
	/** When its server last found that others had taken it for dead, on the platform's clock. */
	private doubtedAt = -math.huge;

	public constructor(private readonly host: LockHost) {}

	public token(): string {
		return this.host.writes.ledger.token();
	}

	/** Whether a token is this lock's, or that of an earlier lock of the session that may still be on the record. */
	public owns(token: string): boolean {
		return this.host.writes.ledger.owns(token);
	}

	/** Whether a stored lock is one of those, of the very turn that was taken. */
	public is(stored: StoredLock): boolean {
		return this.host.writes.ledger.holdsLock(stored);
	}

	/** Whether the stored lock says that this server beats while it does not, or the other way round. */
	public isFlaggedWrongly(): boolean {
		return this.host.writes.isFlaggedWrongly();
	}

	/** Whether the stored lock may say that this server beats. */
	public maySayPresent(): boolean {
		return this.host.writes.ledger.maySayPresent;
	}

	/** Writes the lock anew if it is flagged wrongly. */
	public correctPresence(): void {
		if (this.isFlaggedWrongly()) this.host.writes.queue.renewNow();
	}

	/** Others have taken its server for dead, and may have the lock. It is written anew, which voids their proofs. */
	public doubt(): void {
		const { context, writes } = this.host;
		this.doubtedAt = context.store.platform.clock();
		writes.queue.renewNow();
	}

	/** Gives up the lock in the next generation, since the release is not answered. Returns false if that cannot be. */
	private mark(): boolean {
		const { state, name, context, live, writes } = this.host;
		if (state.kind !== "leaving" || !live.isStable()) return false;
		if (state.isMarked === true || isWrittenByTrade(state)) return state.isMarked === true;
		writes.lastLook.hurry();
		if (writes.lastLook.isPending()) return false;
		// The other players of a closing server come back as of its last generation, so no mark may be newer (rule T4a.6).
		if (context.isClosing && !writes.tail.isWritten()) return false;
		const tail = writes.unsaved.tailOf(writes.partOf(live.stable), true);
		// A mark is final, so it is made only if MemoryStore can hold its whole tail.
		if (writes.tail.reserveMark(context.store.platform.http.JSONEncode([[name.key], tail]).size()))
			this.host.dispatch({ kind: "mark" });
		if (this.host.state === state) return false;
		// A generation that is answered much later may come after the lock was taken.
		if (writes.tail.isWritten()) this.handOn(live.stable);
		return true;
	}

	/** Marks the lock if its release fails or hangs. Yields. Returns whether other servers can read the mark. */
	public giveUp(): boolean {
		const { host } = this;
		if (host.state.kind !== "leaving") return false;
		host.live.awaitStable();
		// Ends early if the try under way has ended.
		host.changes.wait(HANDOFF.mark);
		const { lastLook } = host.writes;
		lastLook.hurry();
		host.changes.until(() => !lastLook.isPending() || host.state.kind !== "leaving");
		if (host.context.handoff?.reachesMemory() !== true || !this.mark()) return false;
		const marked = host.live.stable;
		if (!host.writes.tail.writeMark()) return false;
		this.handOn(marked);
		return true;
	}

	/** A mark gives nothing to a server that has taken the lock before it, or has found it released by a late write. */
	private handOn(data: object): void {
		const { writes } = this.host;
		if (writes.ledger.lastWritten > this.doubtedAt && !writes.ledger.isAdopting()) writes.handedOn = data;
	}
}
