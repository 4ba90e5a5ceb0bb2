import { Platform } from "../platform/platform";
import { perPlatform } from "../util/perPlatform";
import { HANDOFF } from "../util/timing";

/** Loads that wait for a lock may use this burst and this rate of the server's 500 HTTP requests a minute. */
const BURST = 100;
const POLLS_A_SECOND = 1;

/** Each server's token bucket, stored as the time at which it is empty. */
const bucketOf = perPlatform(() => ({ emptyAt: -math.huge }));

/** Reserves one poll of a locked record over HTTP, and returns the seconds until it may be sent. Does not yield. */
export function reserveHttpPoll(platform: Platform): number {
	const now = platform.clock();
	const bucket = bucketOf(platform);
	const at = math.max(bucket.emptyAt, now - BURST / POLLS_A_SECOND) + 1 / POLLS_A_SECOND;
	const seconds = math.min(at - now, HANDOFF.httpPoll);
	bucket.emptyAt = now + seconds;
	return seconds;
}
