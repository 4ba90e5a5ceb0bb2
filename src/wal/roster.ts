import { Store } from "../backend/store";
import { Waiting } from "../backend/timeouts";
import { OrderedStore } from "../platform/platform";
import { ok, Result } from "../result";
import { SWEEP, TAILS } from "../util/timing";

/**
 * The name of the OrderedDataStore that lists running servers. Keys are JobIds. Values are the Unix time after which
 * other servers should check whether that server has crashed.
 */
export const ROSTER_NAME = "CKServers";
/** Seconds after its start before a server first adds itself to the list of running servers. */
const FIRST_SECONDS = 2;
const PAGE_SIZE = 100;

/**
 * Lists all servers in an OrderedDataStore, each with the time after which it is *overdue* and may have crashed. A
 * running server keeps moving its time ahead, so one sorted read finds the crashed ones in a game of any size. Methods
 * yield unless they say otherwise.
 *
 * Invariant: the roster only suggests which servers to check for a crash, so a wrong or late write costs time but no
 * data.
 */
export class Roster {
	private state: "new" | "running" | "stopped" = "new";
	private mayBeListed = false;

	/** @param spills The store of the spill logs. Only its platform, clock and timeouts are used. */
	public constructor(
		private readonly spills: Store,
		private readonly jobId: string,
	) {}

	/** Adds this server to the roster in 2 s, and moves its time ahead every five minutes. Does not yield. */
	public start(): void {
		if (this.state !== "new") return;
		this.state = "running";
		const { task: taskLibrary } = this.spills.platform;
		taskLibrary.spawn(() => {
			// Leave the request budget to the loads of the first players.
			taskLibrary.wait(FIRST_SECONDS);
			while (this.state === "running") {
				this.mayBeListed = true;
				const isIn = this.setDue(this.jobId, SWEEP.period + SWEEP.slack);
				taskLibrary.wait(isIn ? SWEEP.period : TAILS.avoid);
			}
		});
	}

	/** Stops renewing this server's entry in the roster. Does not yield. */
	public stop(): void {
		if (this.state === "running") this.state = "stopped";
	}

	/** Removes this server from the roster, if it may be listed. */
	public checkOut(): void {
		if (this.mayBeListed) this.remove(this.jobId, "tails");
	}

	/**
	 * Returns the JobIds of the servers that have been overdue longest, or none if the call fails. `isLarge` is true if
	 * the roster lists at least `PAGE_SIZE` servers, overdue or not.
	 */
	public readOverdue(): { readonly overdue: Array<string>; readonly isLarge: boolean } {
		const latest = this.timeIn(-SWEEP.spread * this.spills.platform.random());
		const page = this.call("", (roster) => roster.GetSortedAsync(true, PAGE_SIZE).GetCurrentPage()) ?? [];
		return {
			overdue: page.mapFiltered(({ key, value }) => (value <= latest ? key : undefined)),
			isLarge: page.size() === PAGE_SIZE,
		};
	}

	/**
	 * Moves an overdue server's time ahead, so that other servers do not check it too. Returns true if this server won
	 * that race.
	 */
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

	/** Sets server `jobId` to be checked for a crash in `seconds`. Returns true if the write succeeded. */
	public setDue(jobId: string, seconds: number): boolean {
		const isStored = this.call(jobId, (roster) => {
			roster.SetAsync(jobId, this.timeIn(seconds));
			return true;
		});
		return isStored === true;
	}

	/**
	 * Makes every sweep see server `jobId` as overdue after `seconds`. Unlike {@link setDue}, it allows for
	 * {@link readOverdue} skipping servers that are overdue by less than a random time of up to `SWEEP.spread`.
	 */
	public show(jobId: string, seconds = 0): void {
		this.setDue(jobId, seconds - SWEEP.spread);
	}

	/** Removes a server from the roster. If this fails, a later sweep removes it. */
	public remove(jobId: string, waiting: Waiting = "caller"): void {
		this.call(jobId, (roster) => roster.RemoveAsync(jobId), waiting);
	}

	private timeIn(seconds: number): number {
		const { spills } = this;
		return math.floor((spills.now() ?? spills.platform.time()) + seconds);
	}

	/**
	 * Runs `body` with a timeout. `key` is the one that it writes, or empty for a read. Returns undefined if it fails.
	 */
	private call<R>(key: string, body: (roster: OrderedStore) => R, waiting: Waiting = "caller"): R | undefined {
		const { spills } = this;
		const send = (): Result<R> => ok(body(spills.platform.dataStores.GetOrderedDataStore(ROSTER_NAME)));
		const access = { service: "OrderedDataStore", store: ROSTER_NAME, isWrite: key !== "" } as const;
		const answer = spills.within("the request", key, waiting, send, access);
		return answer.success ? answer.value : undefined;
	}
}
