import { SeededRandom } from "../cloud/random";
import { Server } from "../cloud/server";
import { Injections } from "./injections";
import { Story } from "./story";

/** The share of games in which calls wait, and the share of their calls that do. */
const SHARE = { games: 0.5, calls: 0.5 };
const MOST_SECONDS = 5;
const CHECK_SECONDS = 0.1;

/**
 * Makes trades and transactions wait before their functions run, as on a congested server (rule E27). A chaos game has
 * too few players to cause that, so it would miss a check that is made before the call.
 */
export class Congestion {
	private readonly isActive: boolean;

	public constructor(
		private readonly random: SeededRandom,
		private readonly injections: Injections,
		private readonly story: Story,
	) {
		this.isActive = random.chance(SHARE.games);
	}

	/** Sometimes yields for a few seconds, or until `isCancelled` returns true. Returns whether it did. */
	public delay({ world, name, task: taskLibrary }: Server, isCancelled: () => boolean): boolean {
		// Draw by the time, so that skipping one action does not change which other calls wait.
		const id = tostring(math.floor(world.now()));
		const random = this.random.fork(id);
		if (!this.isActive || !random.chance(SHARE.calls)) return false;
		const seconds = random.integer(1, MOST_SECONDS);
		const text = `server ${name} is congested: a trade or transaction waits ${seconds} s before its function runs`;
		if (!this.injections.happens("congestion", text, id)) return false;
		this.story.tell(`${text}, so a check before the call may be out of date`);
		const endAt = world.now() + seconds;
		do taskLibrary.wait(CHECK_SECONDS);
		while (world.now() < endAt && !isCancelled());
		return true;
	}
}
