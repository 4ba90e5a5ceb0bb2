import { Platform } from "../platform/platform";
import { TAILS } from "../util/timing";
import { Coverage } from "./coverage";
import { TailSlot } from "./slots";

/**
 * Watches a direct save: a save of a server's only player that replaces a spilled generation, to use fewer writes. No
 * method yields.
 *
 * Invariant: the changes count as unprotected until that save succeeds. If it takes over 0.75 s, a generation is
 * written after all, and direct saves pause for 30 s.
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

	/** Starts watching the save that has just begun for `slot`. */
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

	/** Stops watching a session that has ended, since its tail can no longer show whether the save succeeded. */
	public forget(slot: TailSlot): void {
		if (this.watched?.slot === slot) this.watched = undefined;
	}

	/** Call this when the save or a later generation has succeeded. */
	public end(): void {
		this.watched = undefined;
		this.coverage.catchUp();
	}

	/**
	 * Returns true if the save is overdue, so the generation that was just collected must be written. True once per
	 * save.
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
		// Warn only if the save itself began late. Otherwise the generation still comes in time.
		if (wasLate) this.coverage.report("save", `"${slot.key}" in store "${slot.driver}"`);
		return true;
	}
}

/** Returns a string that changes with each acknowledged write of the profile. */
function answeredOf({ collected }: TailSlot): string | undefined {
	return collected?.tail.L.map(([, answered]) => answered).join();
}
