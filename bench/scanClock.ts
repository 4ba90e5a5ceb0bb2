import { LARGE_ENTRIES } from "../src/editing/largeTables";
import { scannerOf } from "../src/dropIn/scans/scanner";
import { Platform } from "../src/platform/platform";
import { InPlaceProfile } from "./peers/inPlaceGame";

/**
 * What a scan takes for each value, and more for a table under a string key. Fitted to native Luau 0.735, where 50
 * players of `pets` took 15 to 18 ms, and 12 of `tycoon` 19 ms.
 */
const VALUE_SECONDS = 0.113e-6;
const NAMED_TABLE_SECONDS = 0.8e-6;

/**
 * What a last look takes for each entry of a skimmed table: if the table still has the same entries, and if not. On
 * native Luau, comparing the entries of `tycoon` took 0.03 scans, or 0.024 µs each. The rest is an estimate.
 */
const SKIM_SECONDS = { same: 0.04e-6, changed: 3 * VALUE_SECONDS };

type Table = Map<defined, unknown>;

/** The large tables of a profile at a scan's first read, each with a shallow copy. */
type Copies = Map<Table, Table>;

function entrySeconds(key: defined, child: unknown, inner: (child: Table) => number): number {
	if (type(child) !== "table") return VALUE_SECONDS;
	return VALUE_SECONDS + inner(child as Table) + (type(key) === "string" ? NAMED_TABLE_SECONDS : 0);
}

/** Returns the time for reading all of `data`, and adds its large tables to `copies`. */
function readSeconds(data: Table, copies?: Copies): number {
	let seconds = 0;
	let size = 0;
	for (const [key, child] of data) {
		size += 1;
		seconds += VALUE_SECONDS;
		if (type(child) !== "table") continue;
		seconds += readSeconds(child as Table, copies) + (type(key) === "string" ? NAMED_TABLE_SECONDS : 0);
	}
	if (size >= LARGE_ENTRIES) copies?.set(data, table.clone(data));
	return seconds;
}

/** Returns the time for a last look at `data` that skims the tables with at least `least` entries. */
function lookSeconds(data: Table, copies: Copies, least: number): number {
	const copy = copies.get(data);
	const isSkimmed = copy !== undefined && copy.size() >= least;
	const known = new Set<unknown>();
	if (isSkimmed) for (const [, child] of copy) known.add(child);
	let isSame = copy?.size() === data.size();
	let seconds = 0;
	for (const [key, child] of data) {
		isSame &&= copy!.get(key) === child;
		if (!known.has(child)) seconds += entrySeconds(key, child, (inner) => lookSeconds(inner, copies, least));
	}
	return seconds + (isSkimmed ? data.size() * SKIM_SECONDS[isSame ? "same" : "changed"] : 0);
}

/** A server's clock on which work takes time. Virtual time stands still within a frame, and then catches up. */
export class ScanClock {
	/** The most that was charged in one frame. */
	public longestSeconds = 0;
	/** The most that a last look was charged, as a share of the first reads of its scan. */
	public longestLookScans = 0;
	private pass = { number: 0, readSeconds: 0, lookSeconds: 0 };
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

	/** Charges one profile's part in the scan of all profiles that has this `number`. */
	public chargeScan(number: number, part: "readSeconds" | "lookSeconds", seconds: number): void {
		if (this.pass.number !== number) this.pass = { number, readSeconds: 0, lookSeconds: 0 };
		const { pass } = this;
		pass[part] += seconds;
		if (pass.readSeconds > 0)
			this.longestLookScans = math.max(this.longestLookScans, pass.lookSeconds / pass.readSeconds);
		this.charge(seconds);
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
	const chargeFor = (profile: InPlaceProfile<object>): void => {
		const copies: Copies = new Map();
		// It is scanned right after the profile's own session.
		scannerOf(platform).add({
			scan(pass, look) {
				if (!profile.IsActive()) return;
				const data = profile.Data as Table;
				if (look?.least !== undefined)
					clock.chargeScan(pass, "lookSeconds", lookSeconds(data, copies, look.least));
				else clock.chargeScan(pass, "readSeconds", readSeconds(data, look && copies));
			},
			commit() {
				copies.clear();
			},
		});
	};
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
