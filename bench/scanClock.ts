import { scannerOf } from "../src/dropIn/scanner";
import { Platform } from "../src/platform/platform";
import { InPlaceProfile } from "./peers/inPlaceGame";

/**
 * What a scan takes for each value, and more for a table under a string key. Fitted to native Luau 0.735, where 50
 * players of `pets` took 15 to 18 ms, and 12 of `tycoon` 19 ms.
 */
const VALUE_SECONDS = 0.113e-6;
const NAMED_TABLE_SECONDS = 0.8e-6;

function secondsOf(data: object): number {
	let seconds = 0;
	for (const [key, child] of data as Map<defined, unknown>) {
		seconds += VALUE_SECONDS;
		if (type(child) !== "table") continue;
		seconds += secondsOf(child as object) + (type(key) === "string" ? NAMED_TABLE_SECONDS : 0);
	}
	return seconds;
}

/** A server's clock on which work takes time. Virtual time stands still within a frame, and then catches up. */
export class ScanClock {
	/** The most that was charged in one frame. */
	public longestSeconds = 0;
	private busyUntil = -math.huge;
	private frame = { at: -math.huge, seconds: 0 };

	public constructor(private readonly virtual: () => number) {}

	public now(): number {
		return math.max(this.virtual(), this.busyUntil);
	}

	public charge(seconds: number): void {
		this.busyUntil = this.now() + seconds;
		if (this.frame.at !== this.virtual()) this.frame = { at: this.virtual(), seconds: 0 };
		this.frame.seconds += seconds;
		this.longestSeconds = math.max(this.longestSeconds, this.frame.seconds);
	}
}

/** A platform for the drop-in on which scans take time, the same on every computer. */
export interface ScanCost {
	readonly platform: Platform;
	readonly clock: ScanClock;
	/** Call it for each loaded profile. Does not yield. */
	readonly chargeFor: (profile: InPlaceProfile<object>) => void;
}

export function withScanCost(plain: Platform): ScanCost {
	const clock = new ScanClock(plain.clock);
	const platform = { ...plain, clock: () => clock.now() };
	const chargeFor = (profile: InPlaceProfile<object>): void =>
		// It is scanned right after the profile's own session.
		scannerOf(platform).add({
			scan() {
				if (profile.IsActive()) clock.charge(secondsOf(profile.Data));
			},
			commit() {},
		});
	return { platform, clock, chargeFor };
}

/** Calls `after` whenever all drop-in profiles have been scanned in one frame. Without drivers, only trades do that. */
export function afterTradeScans(platform: Platform, after: () => void): void {
	const scanner = scannerOf(platform) as unknown as { runNow: (scanner: unknown) => void };
	const { runNow } = scanner;
	scanner.runNow = () => {
		runNow(scanner);
		after();
	};
}
