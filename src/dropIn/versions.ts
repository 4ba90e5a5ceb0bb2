import {
	checkColon,
	ConditionVariable,
	deferWithFallback,
	inOwnThread,
	logWarning,
	VersionInfo,
	VersionPages,
} from "./core";
import { StoreDriver } from "./storeDriver";

export type VersionRange = readonly [
	direction: Enum.SortDirection | undefined,
	minDate: DateTime | number | undefined,
	maxDate: DateTime | number | undefined,
];

function millisOf(date: DateTime | number | undefined): number | undefined {
	if (date === undefined || typeIs(date, "number")) return date;
	return typeIs(date, "DateTime")
		? date.UnixTimestampMillis
		: error("Baton: a date must be a DateTime or a number", 5);
}

/**
 * Implements `VersionQuery`: iterates over the stored versions of a key, one page at a time. A mock store has no
 * versions.
 */
export class Versions<P> {
	private readonly list: () => VersionPages | undefined;
	private readonly changes: ConditionVariable;
	private pages?: VersionPages;
	private unread = new Array<VersionInfo>();
	private state: "idle" | "listing" | "finished" = "idle";

	public constructor(
		private readonly driver: StoreDriver,
		private readonly key: string,
		[direction, minDate, maxDate]: VersionRange,
		private readonly view: (version: string) => P | undefined,
	) {
		const { Ascending, Descending } = Enum.SortDirection;
		if (direction !== undefined && direction !== Ascending && direction !== Descending) {
			error("Baton: the direction must be an Enum.SortDirection", 4);
		}
		const [from, to] = [millisOf(minDate), millisOf(maxDate)];
		this.list = () => driver.raw.live()?.ListVersionsAsync(key, direction, from, to);
		this.changes = new ConditionVariable(driver.library.platform);
	}

	public NextAsync(): P | undefined {
		checkColon(this, Versions);
		while (this.unread.isEmpty() && this.state !== "finished") {
			if (this.state === "listing") this.changes.wait();
			else inOwnThread(this.driver.library.platform, () => this.turnPage());
		}
		const version = this.unread.shift();
		return version !== undefined ? this.view(version.Version) : undefined;
	}

	private turnPage(): void {
		const { platform } = this.driver.library;
		this.state = "listing";
		const [isOk, problem] = pcall(() => {
			this.pages?.AdvanceToNextPageAsync();
			this.pages ??= this.list();
			this.unread = table.clone(this.pages?.GetCurrentPage() ?? []);
		});
		if (!isOk) {
			this.driver.library.warnIfDenied(tostring(problem), this.driver.id.name, this.key);
			logWarning(
				platform,
				"request_failed",
				`Baton: the versions of "${this.key}" could not be listed. Try again later. Cause: ${problem}`,
				{ store: this.driver.id.name, key: this.key },
			);
		}
		this.state = isOk && this.pages?.IsFinished === false ? "idle" : "finished";
		// Wake the other callers of `NextAsync` later in the frame, so that the one that loaded this page gets its
		// first entry.
		deferWithFallback(platform.task, () => this.changes.tell());
	}
}
