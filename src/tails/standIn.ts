import { Platform } from "../platform/platform";
import { TAILS } from "../util/timing";
import { Coverage } from "./coverage";
import { TailSlot } from "./slots";

/** Watches the save that a lone player gets in place of a generation. It covers nothing until it is answered. No yields. */
export class StandIn {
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

	/** The save of a profile has begun, whose tail was just collected. */
	public watch(slot: TailSlot): void {
		const watched: StandIn["watched"] = { slot, answered: answeredOf(slot), wasLate: this.coverage.isBehind() };
		this.watched = watched;
		this.platform.task.delay(TAILS.standIn, () => {
			if (this.watched !== watched) return;
			if (slot.source.canSave()) return this.end();
			watched.isDue = true;
			this.startRound();
		});
	}

	/** A session has ended, so no answer shows in its tail any more. */
	public forget(slot: TailSlot): void {
		if (this.watched?.slot === slot) this.watched = undefined;
	}

	/** The save or a later generation has been answered. */
	public end(): void {
		this.watched = undefined;
		this.coverage.catchUp();
	}

	/** Whether the generation that was just collected has to make up for the save. True once for each save at most. */
	public takeOverdue(): boolean {
		if (this.watched?.isDue === undefined) return false;
		const { slot, answered, wasLate } = this.watched;
		if (answeredOf(slot) !== answered) {
			this.end();
			return false;
		}
		this.watched = undefined;
		this.distrustedUntil = this.platform.clock() + TAILS.avoid;
		// After a save that began with the heartbeat, the generation is still in time.
		if (wasLate) this.coverage.report("save", `"${slot.key}" in store "${slot.driver}"`);
		return true;
	}
}

/** Changes with each answered write of the profile. */
function answeredOf({ collected }: TailSlot): string | undefined {
	return collected?.tail.L.map(([, answered]) => answered).join();
}
