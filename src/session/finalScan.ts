import { Platform } from "../platform/platform";
import { Body } from "../record/write";
import { LiveData } from "./liveData";

/**
 * Seconds in which a DataStore usually reads a record. If a drop-in's release has not been sent by then, its tables are
 * scanned for last changes anyway.
 */
const READ_SECONDS = 0.3;
/**
 * A drop-in's save is normally cancelled and resent if the game has changed `Data` meanwhile. It is not if it took this
 * many seconds to reach the record, since a retry would take as long.
 */
const SLOW_SECONDS = 1;
/** The most seconds to wait for a drop-in's last scan of `Data` before its release is written to the log instead. */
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
 * Checks a drop-in profile for late changes at the moment its write reaches the store. ProfileStore reads `Data` only
 * then, so its games may change `Data` after calling `Save` or `EndSession`. Baton must read it earlier, to log it
 * first.
 *
 * Invariant: if the written data is outdated at that moment, another write follows. A quick save is cancelled for it.
 * After the player has left no write is cancelled, since other servers may read the record from then on.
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
		// Scan after a fixed delay, even if the release is still waiting to be sent. ProfileStore reads `Data` that
		// soon, and games clear the tables of a player who has left.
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

	/**
	 * Returns true if a write was stored without changes that the scan found, so that another write must follow. Clears
	 * that flag.
	 */
	public takeDebt(): boolean {
		const { owesWrite } = this;
		this.owesWrite = false;
		return owesWrite;
	}

	/**
	 * Runs the planned scan within a second even if the DataStore does not respond, so that the release can be written
	 * to the log instead. Does not yield.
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
