import { Platform } from "../platform/platform";
import { TAILS } from "../util/timing";
import { Coverage } from "./coverage";
import { TailSlot } from "./slots";

/**
 * Watches a *direct save*. If a server with one player would have to write its log to the DataStore, it saves the
 * changed profile instead, which takes fewer requests in total. No method yields.
 *
 * Invariant: the changes count as unprotected until that save succeeds. If it takes over 0.75 s, the log is written
 * after all, and direct saves pause for 30 s.
 */
export class DirectSave {
	private watched?: { readonly slot: TailSlot; readonly answered?: string; readonly wasLate: boolean; isDue?: true };
	private distrustedUntil = -math.huge;

	public constructor(
		private readonly platform: Pick<Platform, "clock" | "task">,
		private readonly coverage: Coverage,
		private readonly startRound: () => void,
	) {}

	public isTrusted(): boolean {
		return this.platform.clock() >= this.distrustedUntil;
	}

	/**
	 * Call this when the direct save of `slot` has begun. Starts a log write if the save is still running after 0.75 s.
	 */
	public watch(slot: TailSlot): void {
		const watched: DirectSave["watched"] = { slot, answered: answeredOf(slot), wasLate: this.coverage.isBehind() };
		this.watched = watched;
		this.platform.task.delay(TAILS.directSave, () => {
			if (this.watched !== watched) return;
			if (slot.source.canSave()) return this.end();
			watched.isDue = true;
			this.startRound();
		});
	}

	/**
	 * Stops watching the save of a session that has ended, since there is no longer a way to see whether it succeeded.
	 */
	public forget(slot: TailSlot): void {
		if (this.watched?.slot === slot) this.watched = undefined;
	}

	/** Stops watching. Call this when the save or a later log generation has succeeded. */
	public end(): void {
		this.watched = undefined;
		this.coverage.catchUp();
	}

	/**
	 * Returns true if the save is taking too long, so that the log must be written after all. Returns true only once
	 * for each save.
	 */
	public takeOverdue(): boolean {
		if (this.watched?.isDue === undefined) return false;
		const { slot, answered, wasLate } = this.watched;
		if (answeredOf(slot) !== answered) {
			this.end();
			return false;
		}
		this.watched = undefined;
		this.distrustedUntil = this.platform.clock() + TAILS.avoid;
		// Warn only if the log already lacked changes when the save began. Otherwise the log write that follows now
		// still protects them in time.
		if (wasLate) this.coverage.report("save", `"${slot.key}" in store "${slot.driver}"`);
		return true;
	}
}

/** Returns a string that changes with each acknowledged write of the profile. */
function answeredOf({ collected }: TailSlot): string | undefined {
	return collected?.tail.L.map(([, answered]) => answered).join();
}
