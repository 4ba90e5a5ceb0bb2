import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { type KeyInfo, MAX_PLACE_BYTES } from "./openCloud.ts";

/** What the double knows of an upload. */
export interface Upload {
	readonly versionType: string;
	readonly body: Buffer;
}

/** How a task of the double ends. */
export interface DoubleEnd {
	readonly results?: Array<unknown>;
	readonly error?: { readonly code: string; readonly message: string };
	readonly logs?: Array<string>;
}

export interface DoubleOptions {
	readonly key: string;
	readonly universe: string;
	readonly place: string;
	/** Runs the script of a task in the place that was uploaded. */
	readonly runTask?: (upload: Upload, script: string) => Promise<DoubleEnd>;
	/** Runs the script of a task that was given an input. */
	readonly runWithInput?: (input: Buffer, script: string) => Promise<DoubleEnd>;
	/** Hears that somebody asks for the state of a task. */
	readonly onLook?: () => void;
	/** What differs from a key that may do everything in this one experience. */
	readonly keyInfo?: KeyInfo;
	/** Status codes that the first requests get instead of their answers. */
	readonly trouble?: Array<number>;
	/** The `Retry-After` of a 429, in seconds. */
	readonly retryAfter?: number;
	/** The `x-ratelimit-reset` of every response, in seconds. */
	readonly quotaReset?: number;
	/** Rejects uploads, as Roblox does while the place is open in Team Create. */
	readonly isBusy?: boolean;
	/** Fails every request for logs. */
	readonly logsFail?: boolean;
}

export interface Double {
	readonly url: string;
	readonly uploads: Array<Upload>;
	readonly requests: Array<string>;
	readonly close: () => void;
}

const [PLACES, TASKS] = ["universe-places", "universe.place.luau-execution-session"];

interface NewTask {
	readonly script?: string;
	readonly timeout?: string;
	readonly binaryInput?: string;
}

async function bodyOf(request: IncomingMessage): Promise<Buffer> {
	const chunks: Array<Buffer> = [];
	for await (const chunk of request) chunks.push(chunk as Buffer);
	return Buffer.concat(chunks);
}

/**
 * Open Cloud on this machine, as far as Baton's tools use it: keys, place publishing, and Luau execution tasks with
 * their inputs. Made from Roblox's documentation; the real one has not been asked.
 */
export function startDouble(options: DoubleOptions): Promise<Double> {
	const { key, universe, place, trouble = [] } = options;
	const uploads: Array<Upload> = [];
	const requests: Array<string> = [];
	const tasks = new Map<string, { looks: number; end?: DoubleEnd }>();
	const inputs = new Map<string, { size: number; bytes?: Buffer }>();
	const scopes = [PLACES, TASKS].map((name) => ({ name, operations: ["write"], universeIds: [universe] }));
	const keyInfo: KeyInfo = { enabled: true, expired: false, scopes, ...options.keyInfo };
	const mayWrite = (scope: string): boolean =>
		keyInfo.scopes!.some(
			({ name, operations = [], universeIds = [] }) =>
				name === scope &&
				operations.includes("write") &&
				universeIds.some((id) => [universe, "*"].includes(id)),
		);

	const experience = `/cloud/v2/universes/${universe}`;
	const versions = `/universes/v1/${universe}/places/${place}/versions`;
	const newTask = new RegExp(`^${experience}/places/${place}(?:/versions/(\\d+))?/luau-execution-session-tasks$`);

	const answer = async (request: IncomingMessage): Promise<{ status: number; body: unknown }> => {
		const { pathname, searchParams } = new URL(request.url ?? "/", "http://double");
		const bytes = await bodyOf(request);
		const body = bytes.toString("utf8");
		requests.push(`${request.method} ${pathname}`);
		const refuse = (status: number, message: string) => ({ status, body: { code: status, message } });
		const planned = trouble.shift();
		if (planned !== undefined) return refuse(planned, "planned trouble");
		if (request.method === "PUT" && pathname.startsWith("/signed/")) {
			const input = inputs.get(pathname.slice("/signed/".length));
			// The real address is not Open Cloud's.
			if ("x-api-key" in request.headers) return refuse(400, "the key has left Open Cloud");
			if (input?.size !== bytes.length) return refuse(403, "not what was signed");
			input.bytes = bytes;
			return { status: 200, body: undefined };
		}
		if (request.method === "POST" && pathname === "/api-keys/v1/introspect") {
			const isKnown = (JSON.parse(body) as { apiKey?: string }).apiKey === key;
			return isKnown ? { status: 200, body: keyInfo } : refuse(401, "Invalid API Key");
		}
		if (request.headers["x-api-key"] !== key) return refuse(401, "Invalid API Key");
		if (request.method === "GET" && pathname === experience) {
			return { status: 200, body: { rootPlace: `universes/${universe}/places/${place}` } };
		}
		if (!mayWrite(pathname.startsWith("/universes/v1/") ? PLACES : TASKS)) return refuse(403, "PERMISSION_DENIED");
		if (request.method === "POST" && pathname === `${experience}/luau-execution-session-task-binary-inputs`) {
			const path = `${pathname.slice("/cloud/v2/".length)}/i${inputs.size}`;
			const { size } = JSON.parse(body) as { size: number };
			inputs.set(path, { size });
			return { status: 200, body: { path, size, uploadUri: `http://${request.headers.host}/signed/${path}` } };
		}

		if (request.method === "POST" && pathname.startsWith("/universes/v1/")) {
			if (pathname !== versions) return refuse(pathname.includes(`/${universe}/`) ? 409 : 404, "no such place");
			if (options.isBusy === true) return refuse(409, "Server is busy");
			const versionType = searchParams.get("versionType") ?? "";
			const type = request.headers["content-type"];
			if (bytes.length > MAX_PLACE_BYTES) return refuse(413, "the place is too large");
			const isXml = type === "application/xml" && body.startsWith("<roblox");
			if (!isXml && type !== "application/octet-stream") return refuse(400, "not a place");
			if (versionType !== "Saved" && versionType !== "Published") return refuse(400, "bad versionType");
			uploads.push({ versionType, body: bytes });
			return { status: 200, body: { versionNumber: uploads.length } };
		}
		const created = request.method === "POST" ? newTask.exec(pathname) : null;
		if (created !== null) {
			const upload = uploads[Number(created[1]) - 1];
			const { script, timeout, binaryInput = "" } = JSON.parse(body) as NewTask;
			const input = inputs.get(binaryInput)?.bytes;
			const seconds = Number(/^(\d+)s$/.exec(timeout ?? "")?.[1]);
			if (created[1] !== undefined && upload === undefined) return refuse(404, "no such version");
			if (upload === undefined && input === undefined) return refuse(400, "no such input");
			if (typeof script !== "string" || !(seconds > 0 && seconds <= 300)) return refuse(400, "bad task");
			const path = `${pathname.slice("/cloud/v2/".length).replace(/-tasks$/, "s")}/s${tasks.size}/tasks/t${tasks.size}`;
			const task: { looks: number; end?: DoubleEnd } = { looks: 0 };
			tasks.set(path, task);
			const running =
				upload !== undefined ? options.runTask?.(upload, script) : options.runWithInput?.(input!, script);
			void (running ?? Promise.resolve({})).then(
				(end) => (task.end = end),
				(error: unknown) => (task.end = { error: { code: "SCRIPT_ERROR", message: String(error) } }),
			);
			return { status: 200, body: { path, state: "QUEUED" } };
		}
		const isLogs = pathname.endsWith("/logs");
		const path = pathname.slice("/cloud/v2/".length).replace(/\/logs$/, "");
		const task = tasks.get(path);
		if (request.method !== "GET" || task === undefined) return refuse(404, "not found");
		if (isLogs) {
			if (options.logsFail === true) return refuse(500, "internal error");
			if (task.end === undefined) return refuse(400, "the task has not ended");
			const lines = task.end.logs ?? [];
			// Two pages, as from long logs.
			const isSecond = searchParams.get("pageToken") === "2";
			const messages = isSecond ? lines.slice(1) : lines.slice(0, 1);
			const nextPageToken = isSecond || lines.length < 2 ? "" : "2";
			return { status: 200, body: { luauExecutionSessionTaskLogs: [{ path, messages }], nextPageToken } };
		}
		task.looks += 1;
		options.onLook?.();
		// Never at the first look: callers must wait.
		if (task.end === undefined || task.looks < 2) return { status: 200, body: { path, state: "PROCESSING" } };
		const { results = [], error } = task.end;
		if (error !== undefined) return { status: 200, body: { path, state: "FAILED", error } };
		return { status: 200, body: { path, state: "COMPLETE", output: { results } } };
	};

	return new Promise((resolve, reject) => {
		const server = createServer((request, response) => {
			answer(request).then(
				({ status, body }) => {
					if (status === 429 && options.retryAfter !== undefined)
						response.setHeader("retry-after", options.retryAfter);
					if (options.quotaReset !== undefined) response.setHeader("x-ratelimit-reset", options.quotaReset);
					response.writeHead(status, { "content-type": "application/json" });
					response.end(JSON.stringify(body));
				},
				() => response.destroy(),
			);
		});
		server.on("error", reject);
		server.listen(0, "127.0.0.1", () => {
			server.unref();
			const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
			resolve({ url, uploads, requests, close: () => server.close() });
		});
	});
}
