import { DataGate } from "../record/dataGate";
import { OpenRequests, requestsIn } from "../record/openRequests";
import { Attachments } from "../record/payload";
import { CommitSide } from "../session/commitSide";
import { LateChanges } from "../session/lastLook";
import { OpenProfile } from "../session/openProfile";
import { Profile } from "../session/profile";
import { Session } from "../session/session";

const RETRY_SECONDS = 0.5;

/**
 * A session, for a front end that keeps the game's tables itself and hands over snapshots. Their odd values are escaped
 * (`data/oddValues`). A method yields only if it says so.
 */
export class FrontSession {
	public readonly profile: Pick<Profile<object>, "key" | "onReleaseRequested" | "onReleased" | "onLockLost">;
	private staged?: object;

	public constructor(
		/** Only for escrows. */
		public readonly session: Session<object>,
		private readonly gate: DataGate<object>,
	) {
		this.profile = session.profile;
	}

	/** The latest snapshot. */
	public latest(): object {
		return this.gate.forGame(this.session.live.latest);
	}

	/** The open requests that go with it. */
	public requests(): OpenRequests | undefined {
		return requestsIn(this.session.live.latest);
	}

	/** Checks and deep-freezes a snapshot that shares most with `before`. Returns whether it can be stored. */
	public accepts(data: object, before: object): boolean {
		return this.gate.admit(this.session.key, data, before).success;
	}

	/** Holds a snapshot ready for {@link commit}. Returns false if it is too large with its attachments. */
	public stage(data: object, attached: Attachments): boolean {
		const { key, live } = this.session;
		const admitted = this.gate.admit(key, data, live.latest, attached);
		if (admitted.success) this.staged = admitted.value;
		return admitted.success;
	}

	/** Returns the staged snapshot, which is staged no more. */
	public unstage(): object | undefined {
		const { staged } = this;
		this.staged = undefined;
		return staged;
	}

	/** Tails and saves get the staged snapshot from now on, unless the session takes no more changes. */
	public commit(): void {
		const staged = this.unstage();
		if (staged !== undefined && this.takesChanges()) this.session.live.change(staged);
	}

	/** False once its release has its last data. Also once a trade has failed: the game's tables still show that trade. */
	public takesChanges(): boolean {
		const { session } = this;
		if (session.hasDroppedEdits() || session.hasEnded()) return false;
		// The tables have the changes of a commit that is yet to begin.
		if (OpenProfile.isInFunction(session.profile)) return false;
		return session.profile.active || session.writes.lastLook.isPending();
	}

	/** Whether it plays on with no commit under way. */
	public isOpen(): boolean {
		return this.session.state.kind === "open";
	}

	/** Whether changes were dropped with a trade that could not finish. */
	public hasDropped(): boolean {
		return this.session.hasDroppedEdits();
	}

	/** The session, for `frontTrade.ts`. */
	public commits(): CommitSide<object> {
		return OpenProfile.commitsOf(this.session.profile)!;
	}

	/** Writes the record, also if nothing has changed. Yields until that is stored or the session has ended. */
	public save(late?: LateChanges): void {
		const { session } = this;
		const { writes } = session;
		// The answer of a write that is under way may be older than a message.
		if (writes.queue.isWorking()) writes.awaitQuiet("patient");
		if (!session.profile.active) return;
		if (late !== undefined) writes.lastLook.plan(late);
		// The originals wait for any answer. A second try costs a slow store's first answer, and a large record's quota.
		writes.saveUntilStored("patient");
	}

	/** If its saves fail, the next try comes soon, and looks for late changes. */
	public retrySoon(late: LateChanges): void {
		const { queue, lastLook } = this.session.writes;
		if (queue.retryIn(RETRY_SECONDS) && !lastLook.isPending()) lastLook.plan(late);
	}

	/** Begins to give the lock up. */
	public release(late?: LateChanges): void {
		const { session } = this;
		if (session.hasEnded()) return;
		if (late !== undefined && session.profile.active) session.writes.lastLook.plan(late, true);
		this.commits().context.store.platform.task.spawn(() => session.profile.release());
	}

	/** Has a release that fails tried again at once. */
	public hurry(): void {
		if (this.session.state.kind === "leaving") this.session.writes.queue.hurry();
	}
}
