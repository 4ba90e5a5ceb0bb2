import { Platform } from "../platform/platform";
import { Body } from "../record/write";
import { LiveData } from "./liveData";

/** Seconds in which a store commonly reads a record. A release that is not even sent by then takes its look. */
const READ_SECONDS = 0.3;
/** A store that hands over the record within so many seconds has not read it. */
const AT_ONCE_SECONDS = 0.01;
/** A save that has taken so many seconds to reach the record is not called off: the next one would take as long. */
const SLOW_SECONDS = 1;
/** Seconds for which a mark leaves a release the time to take its look. */
const MARK_SECONDS = 1;

/** Tables that the game changes in place, which a session learns of only by scans. */
export interface LateChanges {
	/** Whether they differ from the last scan. Does not yield or throw. */
	readonly exist: () => boolean;
	/** Yields until a scan has given them to the session. Does not throw. */
	readonly take: () => void;
}

interface DueLook {
	readonly kind: "due";
	readonly changes: LateChanges;
	readonly since: number;
	/** Whether a write is on its way that will take it. */
	isSent: boolean;
	/** Whether a write was called off because it came too soon for it. */
	wasEarly?: true;
}

type LookState = { readonly kind: "off" } | DueLook | { readonly kind: "taking" };

const OFF: LookState = { kind: "off" };

/**
 * ProfileStore reads a game's tables when the store has read the record, so its games may change them until then. Tails
 * go first here, so the data are taken earlier. If they are behind at that moment, the write is called off and made anew.
 */
export class LastLook {
	private state: LookState = OFF;
	/** Whether the release has planned its look. That may be taken while the release waits for its tails. */
	private isLast = false;
	private owesWrite = false;

	/** @param onOver Writes and marks that have waited for a look may go on. */
	public constructor(
		private readonly platform: Pick<Platform, "task" | "clock">,
		private readonly live: Pick<LiveData<object>, "latest" | "awaitStable">,
		private readonly onOver: () => void,
	) {}

	/** The next write to reach the store takes one look. `isLast`: it is the release. Does not yield. */
	public plan(changes: LateChanges, isLast = false): void {
		const planned: DueLook = { kind: "due", changes, since: this.platform.clock(), isSent: false };
		this.state = planned;
		this.isLast = isLast;
		if (!isLast) return;
		// The originals wait for no tails and no commit, and games clear the tables of a player who has left.
		this.platform.task.delay(READ_SECONDS, () => {
			if (!planned.isSent) this.look(planned, this.live.latest);
		});
	}

	/** Whether the session may get late changes yet. */
	public isPending(): boolean {
		return this.state !== OFF;
	}

	/** Whether late changes are on their way. No write begins meanwhile. */
	public isTaking(): boolean {
		return this.state.kind === "taking";
	}

	/** The body of a write that leaves the record with `data`. Running it late or again can only call that write off. */
	public guard(body: Body, data: object): Body {
		const planned = this.state;
		if (planned.kind === "due") planned.isSent = true;
		else if (!this.isLast) return body;
		const sentAt = this.platform.clock();
		return (record) => {
			if (this.isEarly(planned, sentAt)) return "behind";
			this.look(planned, data);
			if (!this.isTaking() && data === this.live.latest) return body(record);
			if (this.isLast || this.platform.clock() - sentAt < SLOW_SECONDS) return "behind";
			this.owesWrite = true;
			return body(record);
		};
	}

	/** Whether a write has gone through without late changes, so that another has to follow. Answers so once. */
	public takeDebt(): boolean {
		const { owesWrite } = this;
		this.owesWrite = false;
		return owesWrite;
	}

	/** The data have to be final soon, also if the store does not answer. Does not yield. */
	public hurry(): void {
		const { state, platform } = this;
		if (state.kind !== "due") return;
		platform.task.delay(state.since + MARK_SECONDS - platform.clock(), () => this.look(state, this.live.latest));
	}

	/** The game has had no time for its late changes. It gets that of the call that is called off. Answers so once. */
	private isEarly(planned: LookState, sentAt: number): boolean {
		if (this.state !== planned || planned.kind !== "due" || planned.wasEarly === true) return false;
		if (this.platform.clock() - sentAt >= AT_ONCE_SECONDS) return false;
		planned.wasEarly = true;
		return true;
	}

	private look(planned: LookState, data: object): void {
		if (this.state !== planned || planned.kind !== "due") return;
		const { task: taskLibrary } = this.platform;
		const isBehind = data !== this.live.latest || planned.changes.exist();
		const state: LookState = isBehind ? { kind: "taking" } : OFF;
		this.state = state;
		// Not inside the store's transform.
		taskLibrary.defer(() => {
			if (isBehind) {
				planned.changes.take();
				this.live.awaitStable();
			}
			if (this.state === state) this.state = OFF;
			this.onOver();
		});
	}
}
