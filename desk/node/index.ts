import { isUtf8, Result } from "../../src/internal";
import { RestoreOptions } from "../desk";
import { decodeJson } from "../encoding/decode";
import { encodeJson } from "../encoding/encode";
import { OpenCloudPlace } from "../openCloud";
import { DeskNames, openCloudDesk, OpenDesk, recordServerDesk } from "../places";
import { Host, HostEvent } from "./host";
import { Answered, NodeHttp, nodePlatform } from "./platform";
import { Threads } from "./threads";

/** Set by the Node side. */
declare const __DESK_HOST: Host;

/** The arguments of the `open` call. */
interface Opening extends DeskNames {
	/** The address of a record server. */
	readonly url?: string;
	readonly cloud?: OpenCloudPlace;
}

/** One call of the desk. Its body is the JSON of its arguments. */
interface Call extends HostEvent {
	readonly name: string;
}

/** The arguments of all calls. Each call gets only its own. */
interface Arguments extends RestoreOptions {
	readonly who: number | string;
	readonly savesFirst?: boolean;
	readonly at?: number;
	readonly limit: number;
	readonly message: string;
	readonly value?: unknown;
	readonly create?: boolean;
	readonly to?: "driver" | "handler";
	readonly purge?: boolean;
	readonly isDry: boolean;
	readonly undoDays?: number;
	readonly perMinute?: number;
}

/** The longest that the VM sleeps at a stretch, in seconds. */
const LONGEST_SLEEP = 3600;

const host = __DESK_HOST;
const threads = new Threads(() => os.clock(), warn_);
const http = new NodeHttp(host, threads);
let open: OpenDesk | undefined;

function warn_(text: string): void {
	host.hostTell("warning", 0, text);
}

function begin({ url, cloud, store, scope, key, perMinute }: Opening): OpenDesk {
	const names = { store, scope, key, perMinute };
	const platform = nodePlatform(http, threads, warn_);
	if (url !== undefined) return recordServerDesk(platform, names, url, cloud);
	if (cloud === undefined) error("no record server or experience is set. Pass recordServer or openCloud", 0);
	return openCloudDesk(platform, names, cloud);
}

function answer({ desk, pace }: OpenDesk, { call, name }: Call, args: Arguments): Result<unknown> {
	const { who, savesFirst, at, limit, message, value, id, isDry, perMinute } = args;
	const asked = id !== undefined ? { id, toHandler: args.to === "handler" } : undefined;
	if (name === "look") return at !== undefined ? desk.lookAt(who, at) : desk.look(who, savesFirst, asked);
	if (name === "versions") return desk.versions(who, limit);
	if (name === "dataAt") return desk.dataAt(who, at!);
	if (name === "send" && args.to === "handler") return desk.sendToHandler(who, message, value, id, args.create);
	if (name === "send") return desk.send(who, message, value, id, args.create);
	if (name === "restore") return desk.restore(who, at!, args);
	if (name === "undo") return desk.undo(who, id);
	if (name === "reopen") return desk.reopen(who, args.to === "handler");
	if (name === "preview") return desk.preview(who, at, args);
	if (name === "previewErase") return desk.previewErase(who as number);
	if (name === "erase") return desk.erase(who as number, args.purge);
	if (name !== "sweep") error(`the call ${name} does not exist. Reinstall @rbxts/baton-server`, 0);
	pace.perMinute = perMinute ?? math.huge;
	const onProgress = (done: number, all: number) => host.hostTell("progress", call!, `${done}/${all}`);
	const swept = desk.sweep({ isDry, onProgress, undoDays: args.undoDays });
	pace.perMinute = math.huge;
	return swept;
}

function outcomeOf(event: Call, args: unknown): object {
	if (event.name === "open") {
		open = begin(args as Opening);
		return { value: true };
	}
	if (event.name === "close") return { value: open!.desk.close() };
	const answered = answer(open!, event, args as Arguments);
	if (answered.success) return { value: answered.value };
	return { error: { kind: answered.error.type, message: answered.error.message, refusal: open!.refusal() } };
}

/** Runs a call and sends its result to Node. An exception fails only this call. */
function serve(event: Call, body: string): void {
	const [isOk, text] = pcall(() => encodeJson(outcomeOf(event, decodeJson(body))));
	const message =
		isOk || !isUtf8(tostring(text))
			? "the call failed with an unreadable error. Check the record with baton look"
			: tostring(text);
	host.hostTell("answer", event.call!, isOk ? text : encodeJson({ error: { kind: "misuse", message } }));
}

for (;;) {
	const head = host.hostTake(math.min(threads.run(), LONGEST_SLEEP));
	if (head === "") continue;
	const pieces = new Array<string>();
	for (let piece = host.hostPiece(1); piece !== ""; piece = host.hostPiece(pieces.size() + 1)) pieces.push(piece);
	const event = decodeJson(head) as HostEvent;
	if (event.fetched !== undefined) http.answered(event.fetched, event as unknown as Answered, pieces.join(""));
	else threads.spawn(() => serve(event as Call, pieces.join("")));
}

export {};
