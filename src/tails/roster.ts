import { Store } from "../backend/store";
import { Waiting } from "../backend/timeouts";
import { OrderedStore } from "../platform/platform";
import { ok } from "../result";
import { SWEEP, TAILS } from "../util/timing";

/** The ordered data store of the roster. Keys are JobIds; values are the Unix seconds from which a visit is due. */
export const ROSTER_NAME = "CKServers";
/** Seconds until a server's first check-in. */
const FIRST_SECONDS = 2;
const PAGE_SIZE = 100;

/**
 * Lists the servers by when they are overdue, so that one request finds the crashed ones in a fleet of any size. An ordered
 * store keeps nothing of a removed key. The roster only says where to look, so a wrong or late write costs only time.
 * Every method yields, unless it says otherwise.
 */
export class Roster {
	private state: "new" | "running" | "stopped" = "new";
	private mayBeListed = false;

	/** @param spills Gives the calls their time limit. */
	public constructor(
		private readonly spills: Store,
		private readonly jobId: string,
	) {}

	/** Checks this server in, soon and every five minutes. Does not yield. */
	public start(): void {
		if (this.state !== "new") return;
		this.state = "running";
		const { task: taskLibrary } = this.spills.platform;
		taskLibrary.spawn(() => {
			// The loads of the first players go first.
			taskLibrary.wait(FIRST_SECONDS);
			while (this.state === "running") {
				this.mayBeListed = true;
				const isIn = this.setDue(this.jobId, SWEEP.period + SWEEP.slack);
				taskLibrary.wait(isIn ? SWEEP.period : TAILS.avoid);
			}
		});
	}

	/** No check-in starts after this. Does not yield. */
	public stop(): void {
		if (this.state === "running") this.state = "stopped";
	}

	/** Takes this server off, if it ever checked in. */
	public checkOut(): void {
		if (this.mayBeListed) this.remove(this.jobId, "tails");
	}

	/** The servers that have been overdue longest, and whether the fleet fills a page. None if the call fails. */
	public look(): { readonly overdue: Array<string>; readonly isLarge: boolean } {
		const latest = this.timeIn(-SWEEP.spread * this.spills.platform.random());
		const page = this.call("", (roster) => roster.GetSortedAsync(true, PAGE_SIZE).GetCurrentPage()) ?? [];
		return {
			overdue: page.mapFiltered(({ key, value }) => (value <= latest ? key : undefined)),
			isLarge: page.size() === PAGE_SIZE,
		};
	}

	/** Returns whether this server is the one to visit an overdue one. */
	public claim(jobId: string): boolean {
		const [now, dueAt] = [this.timeIn(0), this.timeIn(SWEEP.claim)];
		const isClaimed = this.call(jobId, (roster) => {
			let isDue = true;
			if (roster.UpdateAsync === undefined) roster.SetAsync(jobId, dueAt);
			else {
				roster.UpdateAsync(jobId, (stored) => {
					isDue = stored !== undefined && stored <= now;
					return isDue ? dueAt : undefined;
				});
			}
			return isDue;
		});
		return isClaimed === true;
	}

	/** A server is to be visited in so many seconds. Returns whether that is stored. */
	public setDue(jobId: string, seconds: number): boolean {
		const isStored = this.call(jobId, (roster) => {
			roster.SetAsync(jobId, this.timeIn(seconds));
			return true;
		});
		return isStored === true;
	}

	/** Every sweep is to find a server from so many seconds on. */
	public show(jobId: string, seconds = 0): void {
		this.setDue(jobId, seconds - SWEEP.spread);
	}

	/** A sweep removes what this fails to. */
	public remove(jobId: string, waiting: Waiting = "caller"): void {
		this.call(jobId, (roster) => roster.RemoveAsync(jobId), waiting);
	}

	private timeIn(seconds: number): number {
		const { spills } = this;
		return math.floor((spills.now() ?? spills.platform.time()) + seconds);
	}

	/** Undefined if it fails, also on a game's own platform that has no ordered stores. */
	private call<R>(key: string, body: (roster: OrderedStore) => R, waiting: Waiting = "caller"): R | undefined {
		const { spills } = this;
		const answer = spills.within("the roster's call", key, waiting, () =>
			ok(body(spills.platform.dataStores.GetOrderedDataStore(ROSTER_NAME))),
		);
		return answer.success ? answer.value : undefined;
	}
}
