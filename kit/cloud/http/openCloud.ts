import { Shelf } from "../datastore/cloud";
import { metadataProblem, tooLarge, userIdsProblem, VALUE_BYTES } from "../datastore/errors";
import { unpackStored } from "../datastore/json-copy";
import { KeyHistory, StoredVersion } from "../datastore/key-history";
import { decodeJson, encodeJson } from "../json";
import { MinuteCounter } from "../minuteCounter";
import { Server } from "../server";
import { World } from "../world";
import { urlDecode } from "../../../admin/encoding/urlEncode";
import { WebRequest, WebResponse } from "./web";

/** Where the emulated Open Cloud is. */
export const OPEN_CLOUD_URL = "https://apis.roblox.com";

/** Requests of a kind in a minute, for v1 ("Rate limits and throttling"). */
const REQUESTS_PER_MINUTE = 300;
/** Ids of versions, as v1 takes them. */
const VERSION_ID = "^%x+%.%x+%.%x+%.%x+$";
/** The page size. It is small, to exercise the callers' pagination. */
const PAGE = 5;

type Query = ReadonlyMap<string, string>;

function iso(millis: number): string {
	const seconds = math.floor(millis / 1000);
	const part = string.format(".%03d0000+00:00", millis % 1000);
	// eslint-disable-next-line no-restricted-globals -- only turns a number into text
	return `${os.date("!%Y-%m-%dT%H:%M:%S", seconds)}${part}`;
}

function refused(status: number, code: string, message: string): WebResponse {
	return { status, body: encodeJson({ error: code, message }) };
}

function told({ id, createdTime, time, userIds, metadata, packed }: StoredVersion, status = 200): WebResponse {
	const headers: Record<string, string> = {
		["roblox-entry-version"]: id,
		["roblox-entry-created-time"]: iso(createdTime),
		["roblox-entry-version-created-time"]: iso(time),
	};
	if (!userIds.isEmpty()) headers["roblox-entry-userids"] = `[${userIds.join(", ")}]`;
	if (next(metadata)[0] !== undefined) headers["roblox-entry-attributes"] = encodeJson(metadata);
	return { status, headers, body: encodeJson(unpackStored(packed)) };
}

/** Parses an ISO 8601 time to Unix milliseconds. */
function millisOf(text: string): number {
	const [year, month, day, hour, min, sec, thousandths] = text.match("^(%d+)-(%d+)-(%d+)T(%d+):(%d+):(%d+)%.?(%d*)");
	const number = (digits: unknown): number => tonumber(digits) ?? 0;
	const date = { year: number(year), month: number(month), day: number(day), hour: number(hour), min: number(min) };
	// eslint-disable-next-line no-restricted-globals -- only turns text into a number
	return os.time({ ...date, sec: number(sec) }) * 1000 + number(thousandths);
}

/**
 * Emulates Open Cloud's DataStore API (v1, and v2's list of entries) and messaging. It is based on Roblox's
 * documentation and on client libraries, and has not been checked against the real service.
 */
export class EmulatedOpenCloud {
	/** The API key's permissions. Undefined grants all. */
	public rights?: ReadonlySet<string>;
	/** The status for reading a deleted entry. The documentation gives both 404 and 204. */
	public removedStatus = 404;
	/** Simulates a broken service that ignores `matchVersion`. */
	public ignoresVersions = false;
	/** Overrides the response, unless it returns undefined. */
	public intercept?: (request: WebRequest) => WebResponse | undefined;
	public readonly requests = new Array<string>();
	private readonly counter: MinuteCounter;

	/** `caller` is the machine that its messages come from. */
	public constructor(
		private readonly world: World,
		private readonly caller: Server,
		private readonly key: string,
	) {
		this.counter = new MinuteCounter(() => world.now());
		world.services.web.serve(OPEN_CLOUD_URL, (request) => this.answer(request));
	}

	private answer(request: WebRequest): WebResponse {
		const { method, headers } = request;
		const [path, queryText = ""] = request.path.split("?");
		const query = new Map<string, string>();
		for (const part of queryText.split("&")) {
			const [name, value = ""] = part.split("=");
			query.set(name, urlDecode(value));
		}
		this.requests.push(`${method} ${path}`);
		const intercepted = this.intercept?.(request);
		if (intercepted !== undefined) return intercepted;
		if (headers.get("x-api-key") !== this.key) return refused(401, "UNAUTHENTICATED", "Invalid API Key");
		const [v1] = path.match("^/datastores/v1/universes/1/standard%-datastores/datastore/entries(.*)$");
		if (v1 !== undefined) return this.entries(`${method} ${v1}`, query, request);
		const [store, scope] = path.match("^/cloud/v2/universes/1/data%-stores/([^/]+)/scopes/([^/]+)/entries$");
		if (store !== undefined) return this.list(urlDecode(store as string), urlDecode(scope as string), query);
		if (path === "/cloud/v2/universes/1:publishMessage" && method === "POST") return this.publish(request.body);
		return refused(404, "NOT_FOUND", "no such address");
	}

	private entries(what: string, query: Query, request: WebRequest): WebResponse {
		const isRead = request.method === "GET";
		const kind = isRead ? "read" : "write";
		if (this.world.switches.limits && !this.counter.take(kind, REQUESTS_PER_MINUTE)) {
			return refused(429, "RESOURCE_EXHAUSTED", "Too many requests");
		}
		const shelf = this.world.dataStores.shelf(query.get("datastoreName") ?? "", query.get("scope") ?? "global");
		const history = this.world.dataStores.history(shelf, query.get("entryKey") ?? "");
		const needs = (right: string, then_: () => WebResponse): WebResponse => {
			if (this.rights === undefined || this.rights.has(right)) return then_();
			return refused(403, "INSUFFICIENT_SCOPE", `The key lacks universe-datastores.${right}`);
		};
		if (what === "GET /entry") return needs("objects:read", () => this.read(history));
		if (what === "POST /entry") {
			const right = history.live() === undefined ? "objects:create" : "objects:update";
			return needs(right, () => this.write(history, query, request));
		}
		if (what === "DELETE /entry") {
			return needs("objects:delete", () => {
				const removed = this.world.dataStores.remove(history, "Open Cloud");
				return removed !== undefined ? { status: 204 } : refused(404, "NOT_FOUND", "Entry not found");
			});
		}
		if (what === "GET /entry/versions") return needs("versions:list", () => this.versions(history, query));
		if (what === "GET /entry/versions/version") {
			return needs("versions:read", () => {
				const version = this.readable(history).find(({ id }) => id === query.get("versionId"));
				if (version === undefined || version.deleted) return refused(404, "NOT_FOUND", "Version not found");
				return told(version);
			});
		}
		return refused(404, "NOT_FOUND", "no such address");
	}

	private read(history: KeyHistory): WebResponse {
		const version = history.live();
		if (version !== undefined) return told(version);
		if (history.current !== undefined && this.removedStatus === 204) return { status: 204 };
		return refused(404, "NOT_FOUND", "Entry not found in the datastore.");
	}

	private write(history: KeyHistory, query: Query, { headers, body }: WebRequest): WebResponse {
		const current = history.live();
		const match = query.get("matchVersion");
		if (match !== undefined && match.match(VERSION_ID)[0] === undefined) {
			return refused(400, "INVALID_ARGUMENT", "Invalid version id.");
		}
		const isWrong =
			match !== undefined
				? current?.id !== match && !this.ignoresVersions
				: query.get("exclusiveCreate") === "true";
		if (isWrong && current !== undefined) return told(current, 412);
		if (isWrong && match !== undefined) return refused(412, "FAILED_PRECONDITION", "There is no entry.");
		const [fine, value] = pcall(() => decodeJson(body));
		if (!fine || value === undefined) return refused(400, "INVALID_ARGUMENT", "Content is not JSON.");
		const userIds = decodeJson(headers.get("roblox-entry-userids") ?? "[]") as Array<number>;
		const metadata = decodeJson(headers.get("roblox-entry-attributes") ?? "{}") as object;
		const { dataStores } = this.world;
		const packed = dataStores.copier.pack(value);
		const problem = userIdsProblem(userIds) ?? metadataProblem(metadata);
		if (problem !== undefined) return refused(400, "INVALID_ARGUMENT", problem);
		if (packed.bytes > VALUE_BYTES) return refused(400, "INVALID_ARGUMENT", tooLarge());
		const written = dataStores.write(history, packed, { userIds, metadata, writer: "Open Cloud" });
		return { status: 200, body: encodeJson(this.described(written)) };
	}

	private described({ id, time, createdTime, deleted, packed }: StoredVersion): object {
		const times = { createdTime: iso(time), objectCreatedTime: iso(createdTime) };
		return { version: id, deleted, contentLength: packed.bytes, ...times };
	}

	private readable(history: KeyHistory): ReadonlyArray<StoredVersion> {
		return history.readable(this.world.dataStores.now());
	}

	private versions(history: KeyHistory, query: Query): WebResponse {
		const endTime = query.get("endTime");
		const last = endTime !== undefined ? millisOf(endTime) : math.huge;
		const found = new Array<StoredVersion>();
		for (const version of this.readable(history)) if (version.time <= last) found.unshift(version);
		if (query.get("sortOrder") !== "Descending") return refused(400, "INVALID_ARGUMENT", "not emulated");
		const from = tonumber(query.get("cursor") ?? "0")!;
		const size = math.min(tonumber(query.get("limit") ?? "1")!, PAGE);
		const page = found.filter((_, index) => index >= from && index < from + size);
		const nextPageCursor = from + size < found.size() ? `${from + size}` : undefined;
		return {
			status: 200,
			body: encodeJson({ versions: page.map((each) => this.described(each)), nextPageCursor }),
		};
	}

	/** With the scope in the path, the filter has the bare prefix, as in Roblox's data-stores-batch-processor-cli. */
	private list(store: string, scope: string, query: Query): WebResponse {
		const [start] = (query.get("filter") ?? 'id.startsWith("")').match('^id%.startsWith%("(.*)"%)$');
		if (start === undefined) return refused(400, "INVALID_ARGUMENT", "The provided filter is invalid.");
		const shelf: Shelf = this.world.dataStores.shelf(store, scope);
		const ids = shelf.order
			.filter((key) => shelf.keys.get(key)?.live() !== undefined)
			.filter((id) => id.sub(1, (start as string).size()) === start);
		const from = tonumber(query.get("pageToken") ?? "0")!;
		const page = ids.filter((_, index) => index >= from && index < from + PAGE);
		const nextPageToken = from + PAGE < ids.size() ? `${from + PAGE}` : undefined;
		return { status: 200, body: encodeJson({ dataStoreEntries: page.map((id) => ({ id })), nextPageToken }) };
	}

	private publish(body: string): WebResponse {
		const { topic, message } = decodeJson(body) as { readonly topic: string; readonly message: unknown };
		if (!typeIs(message, "string") || message.size() > 1024) return refused(400, "INVALID_ARGUMENT", "bad message");
		const call = this.world.trace.begin(this.caller.name, "Messaging", "PublishAsync", topic);
		this.world.services.broker.publish(this.caller, topic, encodeJson(message), call);
		return { status: 200 };
	}
}
