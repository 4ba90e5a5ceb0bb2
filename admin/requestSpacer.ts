import { Platform } from "../src/internal";

/** Spaces requests evenly, so that long jobs leave quota for others. Unlimited until `perMinute` is set. */
export class RequestSpacer {
	/** The most requests in a minute. */
	public perMinute = math.huge;
	private nextAt = -math.huge;

	/** After an idle period, up to `burst` requests can be sent at once. */
	public constructor(
		private readonly platform: Pick<Platform, "clock" | "task">,
		private readonly burst = 1,
	) {}

	/** Yields until one more request may go. */
	public take(): void {
		const now = this.platform.clock();
		const at = math.max(this.nextAt, now - ((this.burst - 1) * 60) / this.perMinute);
		this.nextAt = at + 60 / this.perMinute;
		if (at > now) this.platform.task.wait(at - now);
	}
}
