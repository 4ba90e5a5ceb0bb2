import { Platform } from "../../platform/platform";
import { RecordChange } from "../../record/write";
import { deferRestartable } from "../../util/threads/restartable";
import { LiveData } from "../liveData";

/**
 * Seconds that a DataStore usually takes to run an `UpdateAsync` transform. If a drop-in profile's release has not been
 * sent by then, its tables are scanned for last changes without waiting for it.
 */
const READ_SECONDS = 0.3;
/**
 * A drop-in profile's save is cancelled and sent again if the game has changed `Data` before its transform runs. A save
 * that took this many seconds to get there is not cancelled, since the next would be as slow.
 */
const SLOW_SECONDS = 1;
/** Seconds after `FinalScan.plan` at which `FinalScan.hurry` runs the scan, if no write has run it by then. */
const LOGGED_RELEASE_SECONDS = 1;

/** Changes that a game has made in place to a drop-in profile's tables since the last scan. */
export interface LateChanges {
	/** Returns true if the tables have changed since the last scan. Does not yield or throw. */
	readonly exist: () => boolean;
	/** Yields until a scan of the tables has applied these changes to the session's data. Does not throw. */
	readonly take: () => void;
}

interface DueScan {
	readonly kind: "due";
	readonly changes: LateChanges;
	readonly since: number;
	/** True once a write is in flight whose `UpdateAsync` transform will check the tables for changes. */
	isSent: boolean;
}

type ScanState = { readonly kind: "off" } | DueScan | { readonly kind: "taking" };

const OFF: ScanState = { kind: "off" };

/**
 * Scans a drop-in profile's tables once more when a write's `UpdateAsync` transform runs. ProfileStore reads `Data`
 * only then, so its games may change `Data` after calling `Save` or `EndSession`. Baton reads it before sending the
 * write, because the write-ahead log must get it first.
 *
 * Invariant: if the scan finds changes, another write follows. The outdated write is cancelled only if it is a save or
 * lock renewal whose transform runs within `SLOW_SECONDS`. After the player has left no write is cancelled, since other
 * servers may read the record from then on.
 */
export class FinalScan {
	private state: ScanState = OFF;
	/**
	 * True if the scan belongs to the session's release. It may then run before the release is sent, while that still
	 * waits for the write-ahead log.
	 */
	private isLast = false;
	private owesWrite = false;

	/** @param onOver Called when a scan has finished, so that the writes that waited for it can continue. */
	public constructor(
		private readonly platform: Pick<Platform, "task" | "clock">,
		private readonly live: Pick<LiveData<object>, "latest" | "awaitStable">,
		private readonly onOver: () => void,
	) {}

	/**
	 * Makes the next write check, when it reaches the store, whether the game has changed the tables since. Set
	 * `isLast` for the release. Does not yield.
	 */
	public plan(changes: LateChanges, isLast = false): void {
		const planned: DueScan = { kind: "due", changes, since: this.platform.clock(), isSent: false };
		this.state = planned;
		this.isLast = isLast;
		if (!isLast) return;
		// Scan after `READ_SECONDS` even if the release has not been sent yet. ProfileStore would have read `Data` by
		// then, and games clear the tables of a player who has left.
		this.platform.task.delay(READ_SECONDS, () => {
			if (!planned.isSent) this.scan(planned, this.live.latest);
		});
	}

	/** Returns true while a scan of the tables is planned or running, so that the session's data may still change. */
	public isPending(): boolean {
		return this.state !== OFF;
	}

	/** Returns true while a scan is applying the changes that it found to the session. No write may begin then. */
	public isTaking(): boolean {
		return this.state.kind === "taking";
	}

	/**
	 * Call this when sending a write that leaves the record with `data`. Returns a function for the write's transform,
	 * which runs the planned scan and returns true if `data` is outdated. Returns undefined if the write needs no such
	 * check. Neither function yields.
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

	/**
	 * Wraps `change`, the record change of a save or lock renewal, so that it first runs the planned scan. If `data` is
	 * outdated, the write is cancelled or another must follow. Safe if the transform runs late or twice.
	 */
	public guard(change: RecordChange, data: object): RecordChange {
		const isBehind = this.watch(data);
		if (isBehind === undefined) return change;
		const sentAt = this.platform.clock();
		return (record) => {
			if (!isBehind()) return change(record);
			if (!this.isLast && this.platform.clock() - sentAt < SLOW_SECONDS) return "behind";
			this.owesWrite = true;
			return change(record);
		};
	}

	/**
	 * Returns true if {@link guard} has let a write proceed with outdated data since the last call, so that another
	 * write may have to follow.
	 */
	public takeDebt(): boolean {
		const { owesWrite } = this;
		this.owesWrite = false;
		return owesWrite;
	}

	/**
	 * Runs the planned scan at most a second after {@link plan}, even if the DataStore does not respond. The release
	 * cannot be written to the write-ahead log before that scan. Does not yield.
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
		// This runs inside an `UpdateAsync` transform, which must not yield, so apply the changes in a deferred thread.
		deferRestartable(taskLibrary, () => {
			if (isBehind) {
				planned.changes.take();
				this.live.awaitStable();
			}
			if (this.state === state) this.state = OFF;
			this.onOver();
		});
	}
}
