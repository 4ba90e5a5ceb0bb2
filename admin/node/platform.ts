import { HttpRequest, HttpResponse, HttpSecret, HttpsService, Platform } from "../../src/internal";
import { decodeJson } from "../encoding/decode";
import { encodeJson } from "../encoding/encode";
import { urlEncode } from "../encoding/urlEncode";
import { Host } from "./host";
import { Threads } from "./threads";

/** A placeholder for a secret in a header. Node substitutes the value, so that Luau never sees it. */
class SecretName implements HttpSecret {
	public constructor(public readonly text: string) {}

	public AddPrefix(prefix: string): HttpSecret {
		return new SecretName(prefix + this.text);
	}

	public AddSuffix(suffix: string): HttpSecret {
		return new SecretName(this.text + suffix);
	}
}

function plain(value: string | HttpSecret): string {
	return typeIs(value, "string") ? value : (value as SecretName).text;
}

/** `HttpService` over the Node side. */
export class NodeHttp implements HttpsService {
	private readonly waiting = new Map<number, thread>();
	private requests = 0;

	public constructor(
		private readonly host: Host,
		private readonly threads: Threads,
	) {}

	public GenerateGUID(): string {
		return this.host.hostGuid();
	}

	public JSONEncode(value: unknown): string {
		return encodeJson(value);
	}

	public JSONDecode(text: string): unknown {
		return decodeJson(text);
	}

	public UrlEncode(text: string): string {
		return urlEncode(text);
	}

	public GetSecret(key: string): HttpSecret {
		return new SecretName(`{{${key}}}`);
	}

	public RequestAsync({ Url, Method, Headers = {}, Body = "" }: HttpRequest): HttpResponse {
		this.requests += 1;
		const headers: Record<string, string> = {};
		for (const [name, value] of pairs(Headers)) headers[name] = plain(value);
		this.waiting.set(this.requests, coroutine.running());
		this.host.hostFetch(this.requests, encodeJson({ url: plain(Url), method: Method, headers }), Body);
		const [head, body] = coroutine.yield() as unknown as LuaTuple<[HttpOutcome, string]>;
		const { status, text, headers: told = {} } = head;
		if (status === undefined) error(text, 0);
		const isGood = status >= 200 && status < 300;
		return { Success: isGood, StatusCode: status, StatusMessage: text, Headers: told, Body: body };
	}

	/** Resumes the thread that waits for request `id`. */
	public answered(id: number, head: HttpOutcome, body: string): void {
		const caller = this.waiting.get(id);
		this.waiting.delete(id);
		if (caller !== undefined) this.threads.resume(caller, [head, body]);
	}
}

/** How a request ended; without a status, `text` says why there was no answer. */
export interface HttpOutcome {
	readonly status?: number;
	readonly text: string;
	readonly headers?: Record<string, string>;
}

function unreachable(): never {
	error("this service cannot be reached from outside of Roblox", 0);
}

/** Returns the platform for running outside Roblox, where HTTP is the only service. */
export function nodePlatform(http: NodeHttp, threads: Threads, warn: (text: string) => void): Platform {
	const nothing = setmetatable({}, { __index: () => unreachable }) as unknown;
	return {
		jobId: `desk-${http.GenerateGUID()}`,
		placeId: 0,
		isStudio: false,
		dataStores: nothing as Platform["dataStores"],
		messaging: nothing as Platform["messaging"],
		memoryStores: nothing as Platform["memoryStores"],
		players: nothing as Platform["players"],
		restartScheduled: nothing as Platform["restartScheduled"],
		http,
		shared: new Map(),
		task: threads,
		uncachedRead: { UseCache: false },
		clock: () => os.clock(),
		time: () => os.time(),
		random: () => math.random(),
		bindToClose: () => {},
		warn,
	};
}
