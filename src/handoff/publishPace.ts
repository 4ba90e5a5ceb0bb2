import { Platform } from "../platform/platform";
import { perPlatform } from "../util/perPlatform";
import { WINDOW_SECONDS } from "../util/timing";

/** `PublishAsync` calls a server may make in a minute: 600, and 240 for each of its players (MessagingService docs). */
const BASE_PER_MINUTE = 600;
const PLAYER_PER_MINUTE = 240;
/**
 * The share of MessagingService's limit that Baton uses. It leaves a margin, because Baton cannot count the game's own
 * messages and does not know when Roblox's minute starts.
 */
const SHARE = 0.8;

/**
 * Schedules a server's `PublishAsync` calls. Invariant: the times are in order, and no minute has more than `limit` of
 * them.
 */
class PublishPace {
	/** The past and reserved call times in ascending order. The first `gone` of them are over a minute old. */
	private times: Array<number> = [];
	private gone = 0;

	/**
	 * Reserves the next free time on the platform's clock, and returns it. Returns undefined if that is after `latest`.
	 */
	public reserve(now: number, latest: number, limit: number): number | undefined {
		this.forget(now - WINDOW_SECONDS);
		const count = this.times.size();
		const full = count - this.gone >= limit;
		// A call may go once the call `limit` places earlier is a minute old, and never before the last reserved one.
		const free = full ? math.max(now, this.times[count - limit] + WINDOW_SECONDS) : now;
		const place = count > this.gone ? math.max(free, this.times[count - 1]) : free;
		if (place > latest) return undefined;
		this.times.push(place);
		return place;
	}

	private forget(before: number): void {
		while (this.gone < this.times.size() && this.times[this.gone] <= before) this.gone += 1;
		if (this.gone < 1000) return;
		const { gone } = this;
		this.times = this.times.filter((_, index) => index >= gone);
		this.gone = 0;
	}
}

const paceOf = perPlatform(() => new PublishPace());

/**
 * Yields until this server may publish, so that all its drivers together stay under MessagingService's limit. Returns
 * false at once if that would take longer than `maxSeconds`.
 */
export function awaitPublishTurn(platform: Platform, maxSeconds: number): boolean {
	const perMinute = BASE_PER_MINUTE + PLAYER_PER_MINUTE * platform.players.GetPlayers().size();
	const now = platform.clock();
	const place = paceOf(platform).reserve(now, now + maxSeconds, math.floor(perMinute * SHARE));
	if (place === undefined) return false;
	while (platform.clock() < place) platform.task.wait(place - platform.clock());
	return true;
}
