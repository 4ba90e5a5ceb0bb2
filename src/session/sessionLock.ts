import { ProfileName } from "../editing/editedProfile";
import { internalsOf } from "../handoff/handoff";
import { StoredLock } from "../record/types";
import { ConditionVariable } from "../util/threads/conditionVariable";
import { HANDOFF } from "../util/timing";
import { SessionContext } from "./context";
import { LiveData } from "./liveData";
import { isWrittenByTrade, SessionEvent, SessionState } from "./state";
import { Writer } from "./writes/writer";

/** What a {@link SessionLock} needs from its session. No method yields. */
export interface LockHost {
	readonly context: Pick<SessionContext<object>, "store" | "handoff" | "isClosing">;
	readonly name: ProfileName;
	readonly state: SessionState;
	readonly changes: ConditionVariable;
	readonly live: Pick<LiveData<object>, "stable" | "isStable" | "awaitStable">;
	readonly writes: Pick<
		Writer<object>,
		"sequence" | "queue" | "unsaved" | "tail" | "partOf" | "isFlaggedWrongly" | "finalScan" | "handedOn"
	>;
	dispatch(event: SessionEvent): void;
}

/**
 * Keeps a session lock's `Presence` flag in step with the server's heartbeat. If the release cannot be written to the
 * record, also writes it to the write-ahead log, which lets another server take the lock. Methods yield only if they
 * say so.
 *
 * Invariant: a release in the log cannot be withdrawn, so it is written only with all of the session's data, and not
 * while any of that data waits for a commit (rules T4a.2 and T4a.3).
 */
export class SessionLock {
	/** When this server last found that other servers had considered it crashed, on the platform's clock. */
	private doubtedAt = -math.huge;

	public constructor(private readonly host: LockHost) {}

	public token(): string {
		return this.host.writes.sequence.token();
	}

	/** Returns true for this lock's token, and for an earlier token of the session that may still be on the record. */
	public owns(token: string): boolean {
		return this.host.writes.sequence.owns(token);
	}

	/**
	 * Returns true if a stored lock is this session's: {@link owns} accepts its token, and its `Turn` counter matches.
	 */
	public is(stored: StoredLock): boolean {
		return this.host.writes.sequence.holdsLock(stored);
	}

	/**
	 * Returns true if the stored lock's `Presence` flag may disagree with whether this server is writing heartbeats.
	 */
	public isFlaggedWrongly(): boolean {
		return this.host.writes.isFlaggedWrongly();
	}

	/** Returns true if the stored lock may say that this server writes heartbeats (`Presence`). */
	public maySayPresent(): boolean {
		return this.host.writes.sequence.maySayPresent;
	}

	/** Rewrites the lock if its `Presence` flag disagrees with whether this server is writing heartbeats. */
	public correctPresence(): void {
		if (this.isFlaggedWrongly()) this.host.writes.queue.renewNow();
	}

	/**
	 * Renews the lock after other servers have considered this one crashed. The renewal either stops them from taking
	 * the lock, or finds that one already has.
	 */
	public doubt(): void {
		const { context, writes } = this.host;
		this.doubtedAt = context.store.platform.clock();
		writes.queue.renewNow();
	}

	/**
	 * Adds the session's release to the next log generation, so that another server can take the lock without waiting
	 * for the DataStore. Returns false if that is not possible now.
	 */
	private logRelease(): boolean {
		const { state, name, context, live, writes } = this.host;
		if (state.kind !== "leaving" || !live.isStable()) return false;
		if (state.isReleaseLogged === true || isWrittenByTrade(state)) return state.isReleaseLogged === true;
		writes.finalScan.hurry();
		if (writes.finalScan.isPending()) return false;
		// A closing server's other players will be recovered from its last write of the log. This session must not pass
		// on newer data than that write has, or only half of a transfer between them could be stored (rule T4a.6).
		if (context.isClosing && !writes.tail.isWritten()) return false;
		const tail = writes.unsaved.tailOf(writes.partOf(live.stable), true);
		// Log the release only if the primary log in MemoryStore has room for it with all of the session's unsaved
		// changes. Another server may take the lock as soon as it reads the release, so omitted changes would be lost.
		if (writes.tail.reserveMark(context.store.platform.http.JSONEncode([[name.key], tail]).size()))
			this.host.dispatch({ kind: "logRelease" });
		if (this.host.state === state) return false;
		// If an earlier write of the log has this data, the lock's next holder gets it even if it takes the lock before
		// the release reaches the log.
		if (writes.tail.isWritten()) this.handOn(live.stable);
		return true;
	}

	/**
	 * Writes the release to the log if the DataStore release fails or hangs for a second. Yields. Returns true once
	 * other servers can read it.
	 */
	public giveUp(): boolean {
		const { host } = this;
		if (host.state.kind !== "leaving") return false;
		host.live.awaitStable();
		// Give the DataStore release a moment. This wait ends early when its running try finishes.
		host.changes.wait(HANDOFF.logRelease);
		const { finalScan } = host.writes;
		finalScan.hurry();
		host.changes.until(() => !finalScan.isPending() || host.state.kind !== "leaving");
		if (host.context.handoff?.reachesMemory() !== true || !this.logRelease()) return false;
		const logged = host.live.stable;
		if (!host.writes.tail.writeMark()) return false;
		this.handOn(logged);
		return true;
	}

	/**
	 * Records that the lock's next holder will get `data` from the log, so that the session's end reports no loss. Does
	 * nothing while the session is being resumed, or if no write has succeeded since {@link doubt} or a gap in the
	 * heartbeats: another server may then have taken the lock before `data` was logged.
	 */
	private handOn(data: object): void {
		const { writes, context } = this.host;
		const doubtedAt = math.max(this.doubtedAt, internalsOf(context.handoff!).presence.returnedAt);
		if (writes.sequence.lastWritten > doubtedAt && !writes.sequence.isAdopting()) writes.handedOn = data;
	}
}
