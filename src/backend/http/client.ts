import { HttpRequest, HttpResponse, HttpSecret } from "../../platform/platform";
import { perPlatform } from "../../util/perPlatform";
import { answerWithin } from "../../util/threads/timeLimit";
import { BackendContext } from "../factory";
import { DEFAULT_SCOPE } from "../limits";
import { HttpOptions } from "./options";

const DEFAULT_TIMEOUT_SECONDS = 15;
/**
 * After a 429, a request waits up to this long for `Retry-After`. If more time remains, it fails without being sent.
 */
const LONGEST_WAIT_SECONDS = 5;
/** The cap on `Retry-After`, in seconds, so that a wrong header cannot stop a server's saves. */
const LONGEST_RETRY_AFTER = 60;
/** The page size for listing keys on the record server. */
const KEY_PAGE = 5000;

export type HttpAnswer =
	| {
			readonly kind: "response";
			readonly status: number;
			readonly etag?: string;
			/** The last write's time in Unix seconds, or 0 without a record. Only Baton's record server sends it. */
			readonly updatedTime?: number;
			readonly body: string;
	  }
	/** A server error, network error or timeout. The request may still have taken effect. */
	| { readonly kind: "unanswered"; readonly text: string }
	/** Could not be sent at all, and will not be until the game's settings change. */
	| { readonly kind: "unsendable"; readonly text: string };

/** What a write is conditional on: the record as it was read, or that there is none. */
export type Precondition = { readonly ifMatch: string } | { readonly ifNoneMatch: "*" };

/** The 4xx statuses that are retryable. */
const LATER = new Set([408, 425, 429]);

const TIME_HEADER = "baton-time";

function headerOf(response: HttpResponse, wanted: string): string | undefined {
	for (const [name, value] of pairs(response.Headers)) if (name.lower() === wanted) return value;
	return undefined;
}

/** The seconds that a response's `Retry-After` asks to wait, if it gives a number. */
export function retryAfterOf(response: HttpResponse): number | undefined {
	const seconds = tonumber(headerOf(response, "retry-after"));
	return seconds !== undefined && seconds >= 0 ? seconds : undefined;
}

/** Returns the response's ETag if it is strong. Different values can share a weak one, which makes writes unsafe. */
function strongEtag(response: HttpResponse): string | undefined {
	const etag = headerOf(response, "etag");
	return etag !== undefined && etag.match('^".*"$')[0] !== undefined ? etag : undefined;
}

/** The APIs that have passed `probe` on this server, for any store. */
const workingOf = perPlatform(() => new Set<HttpOptions>());

/** Sends single requests about records to the API. */
export class HttpClient {
	private readonly prefix: string;
	private retryAt = -math.huge;

	public constructor(
		private readonly context: BackendContext,
		private readonly options: HttpOptions,
	) {
		const { store, scope = DEFAULT_SCOPE, platform } = context;
		const [base] = options.url.gsub("/+$", "");
		this.prefix = `${base}/${platform.http.UrlEncode(store)}/${platform.http.UrlEncode(scope)}/`;
	}

	/** Sends one request for the record of `key`. Yields until the response or the timeout. Does not throw. */
	public send(method: HttpRequest["Method"], key: string, body?: string, precondition?: Precondition): HttpAnswer {
		return this.ask(method, this.context.platform.http.UrlEncode(key), body, precondition);
	}

	/** Like {@link send}, but lists the keys with `prefix`. `after` is the record server's page cursor. */
	public list(prefix: string, after?: string): HttpAnswer {
		const { http } = this.context.platform;
		const limit = this.options.recordServer === true ? `&limit=${KEY_PAGE}` : "";
		const cursor = after !== undefined ? `&after=${http.UrlEncode(after)}` : "";
		return this.ask("GET", `?prefix=${http.UrlEncode(prefix)}${limit}${cursor}`);
	}

	/** Like {@link send}, but reads the record as it was at `unixSeconds`. */
	public sendAt(key: string, unixSeconds: number): HttpAnswer {
		return this.ask("GET", `${this.context.platform.http.UrlEncode(key)}?at=${unixSeconds}`);
	}

	/** Like {@link send}, but lists the versions of `key`. */
	public listVersions(key: string, limit: number): HttpAnswer {
		return this.ask("GET", `${this.context.platform.http.UrlEncode(key)}?versions=${limit}`);
	}

	/** Records that the API has passed `probe`, which proves the URL and the credentials correct. Does not yield. */
	public noteWorking(): void {
		workingOf(this.context.platform).add(this.options);
	}

	private ask(method: HttpRequest["Method"], path: string, body?: string, precondition?: Precondition): HttpAnswer {
		const { platform } = this.context;
		const [built, request] = pcall(() => this.request(method, path, body, precondition));
		if (!built) return { kind: "unsendable", text: tostring(request) };
		const left = this.retryAt - platform.clock();
		if (left > LONGEST_WAIT_SECONDS)
			return { kind: "unanswered", text: `HTTP 429 (retry in ${math.ceil(left)} s)` };
		if (left > 0) platform.task.wait(left);
		const seconds = this.options.timeoutSeconds ?? DEFAULT_TIMEOUT_SECONDS;
		const answer = answerWithin(platform, seconds, (): HttpAnswer => {
			const [isOk, response] = pcall(() => platform.http.RequestAsync(request));
			const pause = isOk && response.StatusCode === 429 ? retryAfterOf(response) : undefined;
			if (pause !== undefined) this.retryAt = platform.clock() + math.min(pause, LONGEST_RETRY_AFTER);
			const tellsTime = this.options.recordServer === true;
			return isOk ? readResponse(response, tellsTime) : readFailure(tostring(response));
		});
		if (answer?.kind !== "response")
			return answer ?? { kind: "unanswered", text: `no response within ${seconds} s` };
		const { status } = answer;
		// If the API has worked before, these statuses suggest a credential rotation or a proxy, so they are retryable.
		// A permanent error would abort commits and discard the edits made on top of them.
		const isTurnedAway = status === 401 || status === 403 || (status === 404 && method === "PUT");
		return isTurnedAway && workingOf(platform).has(this.options)
			? { kind: "unanswered", text: `HTTP ${status}` }
			: answer;
	}

	private request(
		method: HttpRequest["Method"],
		path: string,
		body: string | undefined,
		precondition: Precondition | undefined,
	): HttpRequest {
		const { http } = this.context.platform;
		const { headers = {}, secretHeader } = this.options;
		const all: Record<string, string | HttpSecret> = { ...headers };
		if (body !== undefined) all["Content-Type"] = "application/json";
		if (precondition !== undefined) {
			if ("ifMatch" in precondition) all["If-Match"] = precondition.ifMatch;
			else all["If-None-Match"] = precondition.ifNoneMatch;
		}
		if (secretHeader !== undefined) {
			const { name, secret, prefix } = secretHeader;
			const value = http.GetSecret(secret);
			all[name] = prefix !== undefined ? value.AddPrefix(prefix) : value;
		}
		return { Url: this.prefix + path, Method: method, Headers: all, Body: body };
	}
}

function readResponse(response: HttpResponse, tellsTime: boolean): HttpAnswer {
	const { StatusCode: status, StatusMessage: message, Body: body } = response;
	if (status >= 500 || LATER.has(status)) return { kind: "unanswered", text: `HTTP ${status} (${message})` };
	const updatedTime = tellsTime ? tonumber(headerOf(response, TIME_HEADER)) : undefined;
	return { kind: "response", status, etag: strongEtag(response), updatedTime, body };
}

function readFailure(text: string): HttpAnswer {
	return { kind: text.find("not enabled", 1, true)[0] !== undefined ? "unsendable" : "unanswered", text };
}
