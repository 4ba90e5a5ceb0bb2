import { DataGate } from "../record/dataGate";
import { Attachments, Unpacked } from "../record/payload";
import { Profile } from "../session/profile";
import { Session } from "../session/session";

/**
 * A session, for a front end that keeps the game's tables itself and hands over snapshots. Their odd values are escaped
 * (`data/oddValues`). A method yields only if it says so.
 */
export class FrontSession {
	public readonly profile: Pick<
		Profile<object>,
		"key" | "release" | "onReleaseRequested" | "onReleased" | "onLockLost"
	>;
	private staged?: object;

	public constructor(
		private readonly session: Session<object>,
		private readonly gate: DataGate<object>,
	) {
		this.profile = session.profile;
	}

	/** The latest snapshot, and what is attached to it. */
	public latest(): Unpacked {
		const payload = this.session.live.latest;
		return { data: this.gate.forGame(payload), attached: this.gate.attachedTo(payload) };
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

	/** Tails and saves get the staged snapshot from now on, unless the session takes no more changes. */
	public commit(): void {
		const { staged, session } = this;
		this.staged = undefined;
		if (staged !== undefined && session.profile.active) session.live.change(staged);
	}

	/** The token of its lock, which fences writes beside the session's own. */
	public token(): string {
		return this.session.lock.token();
	}

	/** Whether the record may lack the latest snapshot. */
	public hasChanges(): boolean {
		return this.session.writes.hasChanges();
	}

	/** Yields until no write is at the store. */
	public awaitWrites(): void {
		const { writes } = this.session;
		if (writes.queue.isWorking()) writes.awaitQuiet();
	}

	/** Writes the record, also if nothing has changed. Yields until that is stored or the session has ended. */
	public save(): void {
		this.session.writes.saveUntilStored();
	}

	/** Yields until `isOver` says so after a change of the session, or until a new load goes on with it. */
	public awaitRelease(isOver: () => boolean): void {
		const { changes, profile } = this.session;
		changes.until(() => isOver() || profile.active);
	}
}
