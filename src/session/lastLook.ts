import { Platform } from "../platform/platform";
import { Body } from "../record/write";
import { LiveData } from "./liveData";

/** Seconds in which a store commonly reads a record. A release that is not even sent by then takes its look. */
const READ_SECONDS = 0.3;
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
}

type LookState = { readonly kind: "off" } | DueLook | { readonly kind: "taking" };

const OFF: LookState = { kind: "off" };

/**
 * ProfileStore reads a game's tables when the store has read the record, so its games may change them until then. Tails
 * go first here, so the data are taken earlier. If they are behind at that moment, another write follows. A quick save in
 * play is called off for it. No write is once the player has left, since others may read the record from then on.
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

	/**
	 * For a write that is sent now and leaves the record with `data`. Its transform calls the result, which takes the look and
	 * tells whether those data are behind. Neither yields.
	 */
	public watch(data: object): (() => boolean) | undefined {
		const planned = this.state;
		if (planned.kind === "due") planned.isSent = true;
		else if (!this.isLast) return undefined;
		return () => {
			this.look(planned, data);
			return this.isTaking() || data !== this.live.latest;
		};
	}

	/** The body of such a write that is no release. Running it late or again can only call that write off. */
	public guard(body: Body, data: object): Body {
		const isBehind = this.watch(data);
		if (isBehind === undefined) return body;
		const sentAt = this.platform.clock();
		return (record) => {
			if (!isBehind()) return body(record);
			if (!this.isLast && this.platform.clock() - sentAt < SLOW_SECONDS) return "behind";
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
