import { Platform } from "../../platform/platform";
import { perPlatform } from "../../util/perPlatform";
import { WINDOW_SECONDS } from "../../util/timing";

/**
 * The most extra saves a minute: `base`, plus `each` per player. The request budget alone is no safe limit, because
 * many nearly empty servers reach the experience's write quota long before their own.
 */
const LIMIT = { base: 5, each: 2 };

/** A profile that waits for an extra save. */
export interface ExtraSaved {
	/** Starts the save and returns true, unless it is needless or could delay other writes. Does not yield. */
	tryExtraSave?(): boolean;
}

/**
 * Limits a server's *extra saves*: autosaves of profiles whose changes are already in the write-ahead log. They keep
 * the record current for readers that do not use the log, such as `fetch` and leaderboards. No method yields.
 *
 * Invariant: profiles are saved in the order of their requests, so those beyond the limit are first in the next minute.
 */
export class ExtraSaves {
	private readonly waiting = new Array<ExtraSaved>();
	/** When the last minute's saves began, oldest first, on the platform's clock. */
	private readonly times = new Array<number>();

	public constructor(private readonly platform: Platform) {}

	public request(profile: ExtraSaved): void {
		if (!this.waiting.includes(profile)) this.waiting.push(profile);
	}

	public cancel(profile: ExtraSaved): void {
		const index = this.waiting.indexOf(profile);
		if (index >= 0) this.waiting.remove(index);
	}

	/** Starts as many of the requested saves as the limit allows. */
	public start(): void {
		const { platform, waiting, times } = this;
		if (waiting.isEmpty()) return;
		const now = platform.clock();
		while (!times.isEmpty() && now - times[0] >= WINDOW_SECONDS) times.shift();
		const limit = LIMIT.base + LIMIT.each * platform.players.GetPlayers().size();
		while (!waiting.isEmpty() && times.size() < limit) if (waiting.shift()!.tryExtraSave?.()) times.push(now);
	}
}

/** Returns the server's only instance. */
export const extraSavesOf = perPlatform((platform) => new ExtraSaves(platform));
