import { HttpRequest, HttpResponse, Platform, retryAfterOf } from "../src/internal";
import { HttpLayer } from "./httpLayer";
import { RequestSpacer } from "./requestSpacer";

/** The share of a minute's requests that may go at once, so that a single command does not wait. */
const BURST_SHARE = 0.05;
/** How long a refused request waits for its quota, in seconds. Roblox's quotas last a minute. */
const PATIENCE_SECONDS = 90;
/** The longest pause after a 429 without `Retry-After`, in seconds. */
const LONGEST_BACKOFF = 16;

/** Requests that share a limit. */
interface Quota {
	readonly pace: RequestSpacer;
	blocked?: { readonly until: number; readonly answer: HttpResponse };
}

/** Rate-limits requests, honours `Retry-After`, and retries after a 429. */
export class RateLimitedHttp extends HttpLayer {
	private readonly quotas = new Map<string, Quota>();

	/** `perMinute` holds for each name that `quotaOf` gives, `overall` for all requests together. */
	public constructor(
		private readonly platform: Platform,
		private readonly overall: RequestSpacer,
		private readonly perMinute: number,
		private readonly quotaOf: (request: HttpRequest) => string,
	) {
		super(platform.http);
	}

	public RequestAsync(request: HttpRequest): HttpResponse {
		const { platform } = this;
		const quota = this.quota(this.quotaOf(request));
		const deadline = platform.clock() + PATIENCE_SECONDS;
		for (let backoff = 1; ;) {
			const { blocked } = quota;
			if (blocked !== undefined && blocked.until > platform.clock()) {
				if (blocked.until > deadline) return blocked.answer;
				platform.task.wait(blocked.until - platform.clock());
			}
			this.overall.take();
			quota.pace.take();
			if (quota.blocked !== blocked) continue;
			const answer = this.http.RequestAsync(request);
			const { StatusCode: status } = answer;
			const told = status === 429 || status === 503 ? retryAfterOf(answer) : undefined;
			if (status !== 429 && told === undefined) return answer;
			const at = platform.clock() + math.max(told ?? backoff, 1);
			quota.blocked = { until: math.max(at, quota.blocked?.until ?? at), answer };
			// After a 503 a write may have landed, which the caller has to know.
			if (status !== 429) return answer;
			backoff = math.min(2 * backoff, LONGEST_BACKOFF);
		}
	}

	private quota(name: string): Quota {
		const known = this.quotas.get(name);
		if (known !== undefined) return known;
		const burst = this.perMinute < math.huge ? math.floor(this.perMinute * BURST_SHARE) : 0;
		const pace = new RequestSpacer(this.platform, math.max(burst, 1));
		pace.perMinute = this.perMinute - burst;
		const quota: Quota = { pace };
		this.quotas.set(name, quota);
		return quota;
	}
}
