import { StoredLock } from "../record/types";
import { Changes } from "../util/changes";
import { HANDOFF } from "../util/timing";
import { SessionContext } from "./context";
import { LiveData } from "./liveData";
import { ProfileName } from "./profileErrors";
import { isWrittenByTrade, SessionEvent, SessionState } from "./state";
import { Writer } from "./writer";

/** What a {@link SessionLock} needs from its session. No method yields. */
export interface LockHost {
	readonly context: Pick<SessionContext<object>, "store" | "handoff" | "isClosing">;
	readonly name: ProfileName;
	readonly state: SessionState;
	readonly changes: Changes;
	readonly live: Pick<LiveData<object>, "stable" | "isStable" | "awaitStable">;
	readonly writes: Pick<
		Writer<object>,
		"sequence" | "queue" | "unsaved" | "tail" | "partOf" | "isFlaggedWrongly" | "finalScan" | "handedOn"
	>;
	dispatch(event: SessionEvent): void;
}

/**
 * Keeps a session's lock in step with the server's heartbeat, and logs its release if the real release fails. Methods
 * yield only if they say so.
 *
 * Invariant (rules T4a.2 and T4a.3): a logged release is final, so it is written only with the session's complete,
 * stable data.
 */
export class SessionLock {
	/** When this server last found that other servers had taken it for dead, on the platform's clock. */
	private doubtedAt = -math.huge;

	public constructor(private readonly host: LockHost) {}

	public token(): string {
		return this.host.writes.sequence.token();
	}

	/** Returns true for this lock's token, and for an earlier token of the session that may still be on the record. */
	public owns(token: string): boolean {
		return this.host.writes.sequence.owns(token);
	}

	/** Like {@link owns}, but also compares the turn of a stored lock. */
	public is(stored: StoredLock): boolean {
		return this.host.writes.sequence.holdsLock(stored);
	}

	/** Returns true if the stored lock's `Presence` flag may disagree with this server's heartbeat status. */
	public isFlaggedWrongly(): boolean {
		return this.host.writes.isFlaggedWrongly();
	}

	/** Returns true if the stored lock may have `Presence` set. */
	public maySayPresent(): boolean {
		return this.host.writes.sequence.maySayPresent;
	}

	/** Rewrites the lock if its `Presence` flag is out of date. */
	public correctPresence(): void {
		if (this.isFlaggedWrongly()) this.host.writes.queue.renewNow();
	}

	/**
	 * Renews the lock after other servers have taken this one for dead. That invalidates their proofs, or finds the
	 * lock lost.
	 */
	public doubt(): void {
		const { context, writes } = this.host;
		this.doubtedAt = context.store.platform.clock();
		writes.queue.renewNow();
	}

	/** Adds a logged release to the next generation. Returns false if that is not possible now. */
	private logRelease(): boolean {
		const { state, name, context, live, writes } = this.host;
		if (state.kind !== "leaving" || !live.isStable()) return false;
		if (state.isReleaseLogged === true || isWrittenByTrade(state)) return state.isReleaseLogged === true;
		writes.finalScan.hurry();
		if (writes.finalScan.isPending()) return false;
		// A closing server's other players are recovered from its last generation, so this data must not be newer (rule
		// T4a.6).
		if (context.isClosing && !writes.tail.isWritten()) return false;
		const tail = writes.unsaved.tailOf(writes.partOf(live.stable), true);
		// A logged release is final, so make one only if the primary log has room for its whole tail.
		if (writes.tail.reserveMark(context.store.platform.http.JSONEncode([[name.key], tail]).size()))
			this.host.dispatch({ kind: "logRelease" });
		if (this.host.state === state) return false;
		// If the log already has this data, the next holder gets it even if the next generation arrives too late.
		if (writes.tail.isWritten()) this.handOn(live.stable);
		return true;
	}

	/**
	 * Logs the release if the real one fails or hangs for a second. Yields. Returns true once other servers can read
	 * it.
	 */
	public giveUp(): boolean {
		const { host } = this;
		if (host.state.kind !== "leaving") return false;
		host.live.awaitStable();
		// This wait ends early when the running try finishes.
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
	 * Records that the next holder gets `data`. That is not certain if another server may have taken the lock before,
	 * or during an adoption.
	 */
	private handOn(data: object): void {
		const { writes } = this.host;
		if (writes.sequence.lastWritten > this.doubtedAt && !writes.sequence.isAdopting()) writes.handedOn = data;
	}
}
