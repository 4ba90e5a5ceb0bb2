import { Platform } from "../../platform/platform";
import { perPlatform } from "../perPlatform";

/** The consecutive failures that make a service `"failing"`. A single one is common on a healthy service. */
const FAILURES_IN_A_ROW = 2;
/**
 * Seconds after which failures are forgotten if no request follows. A server with players can go almost eight minutes
 * between DataStore requests, and a shorter time would report the end of an outage that is still going on.
 */
const EXPIRY_SECONDS = { dataStores: 600, other: 60 };
/** Seconds for which a service must work before it is `"ok"` again. In a partial outage, single requests succeed. */
const RECOVERY_SECONDS = 60;
/**
 * `RECOVERY_SECONDS` applies only if at least this share of the requests in roughly the last `seconds` has failed. A
 * busy server sees two failures in a row even when 1 % of its requests fail.
 */
const OUTAGE = { share: 0.05, seconds: 30 };

/** Tracks whether this server's requests to one Roblox service fail. Nothing here yields. */
export class ServiceMonitor {
	private failures = 0;
	/** Consecutive failed writes. They are counted separately, because reads can succeed while every write fails. */
	private failedWrites = 0;
	private failedAt = -math.huge;
	private recoveredAt = -math.huge;
	/** The deleted or denied stores that sessions need, each with the time of its last error. */
	private readonly deniedAt = new Map<string, number>();
	/** The numbers of recent requests and failures as of `at`. They decay exponentially. */
	private recent = { at: -math.huge, total: 0, failed: 0 };

	public constructor(
		private readonly clock: () => number,
		private readonly expirySeconds = EXPIRY_SECONDS.other,
	) {}

	/** Records the result of a request. A timeout counts as a failure. */
	public record(isSuccess: boolean, isWrite = false): void {
		const { at, total, failed } = this.recent;
		const now = this.clock();
		const isOngoing = this.hasFailedInARow() || (!isSuccess && now < this.recoveredAt);
		if (isOngoing && failed >= OUTAGE.share * total) this.markFailing();
		const weight = math.exp((at - now) / OUTAGE.seconds);
		this.recent = { at: now, total: weight * total + 1, failed: weight * failed + (isSuccess ? 0 : 1) };
		if (isWrite) this.failedWrites = isSuccess ? 0 : this.failedWrites + 1;
		this.failures = isSuccess ? 0 : this.failures + 1;
		if (!isSuccess) this.failedAt = now;
	}

	/** Makes the status `"failing"` for the next minute, even if other requests succeed. */
	public markFailing(): void {
		this.recoveredAt = this.clock() + RECOVERY_SECONDS;
	}

	/** Makes the status `"failing"` until `allow` is called for this store, or the error expires. */
	public deny(store: string): void {
		this.deniedAt.set(store, this.clock());
	}

	public allow(store: string): void {
		this.deniedAt.delete(store);
	}

	public status(): "ok" | "failing" {
		for (const [, at] of this.deniedAt) if (this.clock() - at < this.expirySeconds) return "failing";
		return this.hasFailedInARow() || this.clock() < this.recoveredAt ? "failing" : "ok";
	}

	private hasFailedInARow(): boolean {
		const failures = math.max(this.failures, this.failedWrites);
		return failures >= FAILURES_IN_A_ROW && this.clock() - this.failedAt < this.expirySeconds;
	}
}

/** A driver, as `health` sees it. */
export interface MonitoredDriver {
	/**
	 * Returns the time of the driver's oldest change that is neither saved nor logged, on the platform's clock, or
	 * infinity if there is none.
	 */
	unprotectedSince(): number;
}

/** Returns a server's service monitors and drivers, from which `health` computes its result. */
export const healthMonitorOf = perPlatform(({ clock }) => ({
	dataStores: new ServiceMonitor(clock, EXPIRY_SECONDS.dataStores),
	memoryStore: new ServiceMonitor(clock),
	messaging: new ServiceMonitor(clock),
	drivers: new Set<MonitoredDriver>(),
}));

/** Returns the age in seconds of a server's oldest change that is neither saved nor logged, or 0. Does not yield. */
export function unprotectedSeconds(platform: Platform): number {
	let since = math.huge;
	for (const driver of healthMonitorOf(platform).drivers) since = math.min(since, driver.unprotectedSince());
	return math.max(0, platform.clock() - since);
}
