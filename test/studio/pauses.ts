import { SeededRandom } from "../../kit/cloud/random";
import { Scheduler } from "../../kit/cloud/scheduler";

/** Seconds of work between two pauses. Roblox ends a thread that has not yielded for about 10. */
const WORK_SECONDS = 1;

/** What long specs call all the time: the emulated cloud's loop, and the source of their random cases. */
const BUSY = [
	[Scheduler, "step"],
	[SeededRandom, "fraction"],
] as unknown as ReadonlyArray<readonly [owner: Record<string, Callback>, method: string]>;

/** Keeps specs, which wait in virtual time only, from Roblox's script timeout. */
export class Pauses {
	/** The one thread that may pause. Those of an emulated cloud yield to their scheduler, not to Roblox. */
	public thread?: thread;
	private resumedAt = os.clock();

	/** Yields for a frame if one is due. */
	public take(): void {
		if (coroutine.running() !== this.thread || os.clock() - this.resumedAt < WORK_SECONDS) return;
		if (!coroutine.isyieldable()) return;
		task.wait();
		this.resumedAt = os.clock();
	}

	/** Runs `body` with pauses also in the middle of specs. */
	public during(body: () => void): void {
		const originals = BUSY.map(([owner, method]) => owner[method]);
		BUSY.forEach(([owner, method], index) => {
			owner[method] = (object: unknown): unknown => {
				this.take();
				return originals[index](object);
			};
		});
		body();
		BUSY.forEach(([owner, method], index) => (owner[method] = originals[index]));
	}
}
