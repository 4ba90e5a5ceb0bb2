import { Platform } from "../platform/platform";
import { Body } from "../record/write";
import { LiveData } from "./liveData";

/**
 * Seconds in which a DataStore usually reads a record. If a release has not been sent by then, its scan happens anyway.
 */
const READ_SECONDS = 0.3;
/**
 * A save that took this many seconds to reach the record is not cancelled for late changes. A retry would take as long.
 */
const SLOW_SECONDS = 1;
/** Seconds that a logged release waits for the regular release to make its scan. */
const LOGGED_RELEASE_SECONDS = 1;

/** Changes that a game has made in place to a drop-in profile's tables since the last scan. */
export interface LateChanges {
	/** Returns true if there are any. Does not yield or throw. */
	readonly exist: () => boolean;
	/** Yields until a scan has passed them to the session. Does not throw. */
	readonly take: () => void;
}

interface DueScan {
	readonly kind: "due";
	readonly changes: LateChanges;
	readonly since: number;
	/** True once a write is in flight whose transform will make the scan. */
	isSent: boolean;
}

type ScanState = { readonly kind: "off" } | DueScan | { readonly kind: "taking" };

const OFF: ScanState = { kind: "off" };

/**
 * Checks a drop-in profile for late changes at the moment its write reaches the store. ProfileStore reads `Data` only
 * then, so its games may change `Data` after calling `Save` or `EndSession`. Baton must read it earlier, to log it
 * first.
 *
 * Invariant: if the written data is outdated at that moment, another write follows. A quick save is cancelled for it.
 * After the player has left no write is cancelled, since other servers may read the record from then on.
 */
export class FinalScan {
	private state: ScanState = OFF;
	/** True if the scan was planned by the release. It may then happen while the release still waits for the log. */
	private isLast = false;
	private owesWrite = false;

	/**
	 * @param onOver Called when a scan has finished, so that writes and logged releases that waited for it can
	 * continue.
	 */
	public constructor(
		private readonly platform: Pick<Platform, "task" | "clock">,
		private readonly live: Pick<LiveData<object>, "latest" | "awaitStable">,
		private readonly onOver: () => void,
	) {}

	/**
	 * Makes the next write that reaches the store check for late changes. Set `isLast` for the release. Does not yield.
	 */
	public plan(changes: LateChanges, isLast = false): void {
		const planned: DueScan = { kind: "due", changes, since: this.platform.clock(), isSent: false };
		this.state = planned;
		this.isLast = isLast;
		if (!isLast) return;
		// Do not wait for the log or a commit. ProfileStore does not either, and games clear the tables of a player who
		// has left.
		this.platform.task.delay(READ_SECONDS, () => {
			if (!planned.isSent) this.scan(planned, this.live.latest);
		});
	}

	/** Returns true while a scan is planned or running, so that the session may still get late changes. */
	public isPending(): boolean {
		return this.state !== OFF;
	}

	/** Returns true while late changes are being passed to the session. No write may begin then. */
	public isTaking(): boolean {
		return this.state.kind === "taking";
	}

	/**
	 * Call this when sending a write that leaves the record with `data`. Its transform must call the result, which
	 * makes the scan and returns true if `data` is outdated. Neither yields.
	 */
	public watch(data: object): (() => boolean) | undefined {
		const planned = this.state;
		if (planned.kind === "due") planned.isSent = true;
		else if (!this.isLast) return undefined;
		return () => {
			this.scan(planned, data);
			return this.isTaking() || data !== this.live.latest;
		};
	}

	/** Wraps the body of a save or renewal with the scan. A late or repeated run can at worst cancel that write. */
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

	/** Returns true, once, if a write was applied without late changes, so that another must follow. */
	public takeDebt(): boolean {
		const { owesWrite } = this;
		this.owesWrite = false;
		return owesWrite;
	}

	/**
	 * Makes the planned scan within a second even if the store does not respond, for a logged release. Does not yield.
	 */
	public hurry(): void {
		const { state, platform } = this;
		if (state.kind !== "due") return;
		platform.task.delay(state.since + LOGGED_RELEASE_SECONDS - platform.clock(), () =>
			this.scan(state, this.live.latest),
		);
	}

	private scan(planned: ScanState, data: object): void {
		if (this.state !== planned || planned.kind !== "due") return;
		const { task: taskLibrary } = this.platform;
		const isBehind = data !== this.live.latest || planned.changes.exist();
		const state: ScanState = isBehind ? { kind: "taking" } : OFF;
		this.state = state;
		// Defer the rest, since a transform must not yield.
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
