import { Platform } from "../platform/platform";
import { Worker } from "../util/threads/worker";
import { POLL_SECONDS, WINDOW_SECONDS } from "../util/timing";
import { Waiter } from "../util/waiter";

/** Requests a minute that a queue may make even without spare budget: `base`, plus `each` per player. */
const SHARE = { base: 20, each: 5 };

/** A queue for requests that can come by the hundred. They wait here, because Roblox's queue would overflow. */
export class BulkLine {
	private waiting = new Array<{ readonly turn: Waiter<true>; readonly isUrgent?: () => boolean }>();
	private lastAt = -math.huge;
	private readonly worker: Worker;

	/** @param hasSpare Returns true if the server has request budget to spare. */
	public constructor(
		private readonly platform: Platform,
		private readonly hasSpare: () => boolean,
	) {
		this.worker = new Worker(platform, () => this.poll());
	}

	/**
	 * Yields until the caller's turn, or until `isUrgent` returns true. Make the request immediately afterwards, so
	 * that the next budget check counts it.
	 */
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
