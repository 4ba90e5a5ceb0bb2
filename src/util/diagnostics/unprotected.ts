import { Platform } from "../../platform/platform";
import { perPlatform } from "../perPlatform";
import { MOMENT_SECONDS } from "../timing";
import { unprotectedSeconds } from "./healthMonitor";
import { logWarning } from "./warnings";

/** The age of unprotected changes that triggers the first reminder, and the longest interval between reminders. */
const FIRST_SECONDS = 30;
const MAX_PAUSE_SECONDS = 300;
/** The longest time between two checks, so that the reminders of a later outage start anew. */
const CHECK_SECONDS = 10;

/** The sentences that end a warning about unprotected changes. Does not yield. */
export function describeUnprotected(platform: Platform): string {
	const age = math.round(unprotectedSeconds(platform));
	return `The oldest unprotected change is ${age} s old. Do not restart servers during an outage`;
}

/**
 * Repeats a warning while changes that are neither saved nor logged get older. It runs only after a failure, because
 * without a write-ahead log, as for lockless profiles, such changes are normal. No method yields.
 */
class UnprotectedReminder {
	private failedAt = -math.huge;
	private isRunning = false;

	public constructor(private readonly platform: Platform) {}

	/** A save, flush, commit or write of the log is failing. */
	public noteFailure(): void {
		this.failedAt = this.platform.clock();
		if (this.isRunning) return;
		this.isRunning = true;
		this.remindAt(math.max(FIRST_SECONDS, unprotectedSeconds(this.platform)));
	}

	private remindAt(dueAge: number): void {
		const { platform } = this;
		const seconds = math.min(CHECK_SECONDS, dueAge - unprotectedSeconds(platform) + MOMENT_SECONDS);
		platform.task.delay(seconds, () => {
			const age = unprotectedSeconds(platform);
			this.isRunning = age > 0 && platform.clock() - age <= this.failedAt;
			if (!this.isRunning) return;
			if (age < dueAge) return this.remindAt(age < FIRST_SECONDS ? FIRST_SECONDS : dueAge);
			const text = `Baton: a crash of this server would lose progress. ${describeUnprotected(platform)}`;
			logWarning(platform, "changes_unprotected", text);
			this.remindAt(age + math.min(age, MAX_PAUSE_SECONDS));
		});
	}
}

export const unprotectedReminderOf = perPlatform((platform) => new UnprotectedReminder(platform));
