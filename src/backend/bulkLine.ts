import { Platform } from "../platform/platform";
import { POLL_SECONDS, WINDOW_SECONDS } from "../util/timing";
import { Waiter } from "../util/waiter";
import { Worker } from "../util/worker";

/** The turns a minute that a line has whatever others use: a base, and so many for each player. */
const SHARE = { base: 20, each: 5 };

/** Requests of one kind that can come by the hundred, and must not fail for that. They wait here, not in Roblox's queue. */
export class BulkLine {
	private waiting = new Array<{ readonly turn: Waiter<true>; readonly isUrgent?: () => boolean }>();
	private lastAt = -math.huge;
	private readonly worker: Worker;

	/** @param hasSpare Whether the server has a request that nobody else needs. */
	public constructor(
		private readonly platform: Platform,
		private readonly hasSpare: () => boolean,
	) {
		this.worker = new Worker(platform, () => this.poll());
	}

	/** Yields until it is the caller's turn, or it `isUrgent`. Make the request at once, so that the next one sees it. */
	public wait(isUrgent?: () => boolean): void {
		if ((this.waiting.isEmpty() && this.takeTurn()) || isUrgent?.() === true) return;
		const turn = new Waiter<true>(this.platform);
		this.waiting.push({ turn, isUrgent });
		this.worker.start();
		turn.wait();
	}

	private poll(): boolean {
		this.platform.task.wait(POLL_SECONDS);
		let isOpen = true;
		for (const { turn, isUrgent } of this.waiting) {
			isOpen &&= this.takeTurn();
			if (isOpen || isUrgent?.() === true) turn.resolve(true);
		}
		this.waiting = this.waiting.filter(({ turn }) => !turn.resolved);
		return !this.waiting.isEmpty();
	}

	private takeTurn(): boolean {
		const { clock, players } = this.platform;
		const period = WINDOW_SECONDS / (SHARE.base + SHARE.each * players.GetPlayers().size());
		if (!this.hasSpare() && clock() < this.lastAt + period) return false;
		this.lastAt = clock();
		return true;
	}
}
