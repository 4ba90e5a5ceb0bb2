import { StoredTail } from "../../record/tail";
import { Commit, CommitView } from "../commit";
import { SessionContext } from "../context";
import { WriteSequence } from "../writeSequence";
import { LiveData } from "../liveData";
import { IDLE, RedoEvent, RedoState, redoTransition } from "./state";
import { RedoMember, RedoTracker, redoTrackerOf } from "./tracker";

/** A redo part stays valid for this many more writes. An outage causes about 20 a minute, and each generation renews it. */
const VALID_WRITES = 100;

/** One session's share of a redo record, before it is encoded as a patch. */
export interface RedoPart {
	/** The data that a replay stores. */
	readonly data: object;
	/** The data before and after the commit. The stored record may hold either, so the patch must apply to both. */
	readonly bases: ReadonlyArray<object>;
	/** The sequence numbers of the lock for which the part is valid. */
	readonly ranges: StoredTail["L"];
	/** The number of parts in the redo record. */
	readonly size: number;
	/** The ids that the commit adds to the record. */
	readonly ids?: ReadonlyArray<string>;
}

/** What a {@link RedoParticipant} needs from its session. */
export interface RedoHost {
	readonly context: Pick<SessionContext<object>, "store" | "markers" | "tails">;
	readonly key: string;
	readonly live: CommitView & Pick<LiveData<object>, "lateVersions">;
	readonly writes: { readonly tail: { touch(hasNewData: boolean): void } };
}

/**
 * Issues one session's redo parts, and invalidates them when they are no longer needed. No method yields.
 *
 * Invariants (rule E17): a part stays valid for every write of its commit, and no write with newer data than the part has a
 * sequence number inside the part's range.
 */
export class RedoParticipant {
	private state: RedoState = IDLE;
	/** The session's registration with the tracker, while it is in a commit. */
	private member?: RedoMember & { readonly commit: Commit };
	private readonly tracker: RedoTracker;

	public constructor(
		private readonly host: RedoHost,
		private readonly sequence: Pick<WriteSequence, "lastSent" | "rangesUpTo" | "skipTo">,
	) {
		this.tracker = redoTrackerOf(host.context.store.platform);
	}

	public onCommitBegan(commit: Commit): void {
		const { context, writes } = this.host;
		this.dispatch({ kind: "commitBegan" });
		this.member = {
			commit,
			markers: () => (context.tails !== undefined && context.store.traits.isShared ? context.markers : undefined),
			touchTail: () => writes.tail.touch(true),
			onPlanned: () => this.dispatch({ kind: "planned" }),
		};
		this.tracker.add(this.member);
	}

	/** Logs the redo record without waiting for the next heartbeat, or warns that there can be none. */
	public onCommitLate(): void {
		const commit = this.member?.commit;
		if (commit !== undefined && this.tracker.planFor(commit).kind === "ready") this.host.context.tails?.catchUp();
		else this.reportUnprotected();
	}

	public onCommitEnded(): void {
		this.dispatch({ kind: "commitEnded" });
		this.tracker.remove(this.member!);
		this.member = undefined;
	}

	public onDataStable(hasNewData: boolean): void {
		// Every edit calls this, and the event matters in only one state.
		if (this.state.kind === "draining") this.dispatch({ kind: "dataStable", hasNewData });
	}

	/** Returns the session's part of the redo record, if there is one. From then on, another server may store that part. */
	public issue(): RedoPart | undefined {
		const { tracker, sequence, host } = this;
		const commit = this.member?.commit;
		if (commit?.stage !== "late") return undefined;
		const plan = tracker.planFor(commit);
		if (plan.kind !== "ready") {
			// If a record was planned earlier, `onCommitLate` did not warn.
			if (this.state.kind !== "committing") this.reportUnprotected();
			return undefined;
		}
		const { before, outcome, latest } = host.live.lateVersions();
		const lastSeq = sequence.lastSent() + VALID_WRITES;
		this.dispatch({ kind: "issued", lastSeq, hasEdits: latest !== outcome });
		if (!commit.isUndone) tracker.addIssuedOutcome(commit);
		const ranges = sequence.rangesUpTo(lastSeq);
		return { data: latest, bases: [before, outcome], ranges, size: plan.size, ids: commit.idsOf(host.live) };
	}

	/** Returns true if another server may store changes that still wait for the session's commit here. */
	public mayBeReplayed(): boolean {
		const { state, member } = this;
		return member !== undefined && (member.commit.mayBeReplayed() || (state.kind === "issued" && state.hasEdits));
	}

	private dispatch(event: RedoEvent): void {
		const { state, skipTo } = redoTransition(this.state, event);
		this.state = state;
		if (skipTo !== undefined) this.sequence.skipTo(skipTo);
	}

	private reportUnprotected(): void {
		const { context, key } = this.host;
		context.tails?.reportSlowCommit(`"${key}" of store "${context.store.name}" takes part in it`);
	}
}
