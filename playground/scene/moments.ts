import type { RecordedCall, Recording } from "../../scenarios/results/recording.ts";
import { named } from "../names.ts";
import { saidIn } from "./messages.ts";
import { titleOf } from "./records.ts";
import { ROSTER } from "./tails.ts";

/** One line of what happened. */
export interface Moment {
	readonly id: string;
	readonly at: number;
	readonly server: string;
	readonly text: string;
	/** How it went, for calls. */
	readonly answer: string;
	readonly tone: "event" | "good" | "warn" | "bad";
	/** A beat that went well: seen by the dozen. */
	readonly isBeat: boolean;
}

/** What happened from the opening frame on, in the order of time. */
export function momentsOf(recording: Recording): Array<Moment> {
	const moments: Array<Moment> = [];
	for (const [index, { at, server, text }] of recording.events.entries()) {
		const tone = /^(crash|kick|warn)|refused/.test(text) ? "bad" : "event";
		moments.push({ id: `e${index}`, at, server, text: sentence(recording, text), answer: "", tone, isBeat: false });
	}
	for (const call of recording.calls) moments.push(ofCall(recording, call));
	return moments
		.filter(({ at }) => at >= 0)
		.map((each) => ({ ...each, server: named(each.server.replace("cloud", "Roblox")), text: named(each.text) }))
		.sort((a, b) => a.at - b.at);
}

/** A server's event as a sentence about it. */
function sentence({ servers }: Recording, text: string): string {
	const words: Record<string, string> = { start: "starts", crash: "crashes", closed: "has closed" };
	return (words[text] ?? text)
		.replace(/^join (\d+)$/, "Player $1 joins")
		.replace(/^leave (\d+)$/, "Player $1 leaves")
		.replace(/^kick (\d+)/, "Player $1 is kicked")
		.replace(/^shutdown .*/, "begins to shut down")
		.replace(/server ([0-9a-f-]{36})/g, (all, id) => servers.find(({ jobId }) => jobId === id)?.name ?? all)
		.replace(/^warn (Baton: )?/, "warns: ");
}

function ofCall(recording: Recording, call: RecordedCall): Moment {
	const { id, at, server, service, op, outcome } = call;
	const isOwn = recording.servers.some(({ name, jobId }) => name === server && jobId === call.key);
	const isBeat = service === "MemoryStore" && isOwn && op !== "GetAsync" && outcome !== "failed";
	return { id: `c${id}`, at, server, text: deed(recording, call), ...answerOf(call), isBeat };
}

function deed(recording: Recording, call: RecordedCall): string {
	const { calls, presence, tails, servers } = recording;
	const { server, service, op, store = "", key } = call;
	const owner = servers.find(({ jobId, topic }) => jobId === key || topic === store)?.name;
	if (service === "MemoryStore" && store === presence.map && owner !== undefined) {
		if (op === "GetAsync") return owner === server ? "reads its own heartbeat" : `reads the heartbeat of ${owner}`;
		return op === "SetAsync" ? "sends a heartbeat" : "removes its heartbeat";
	}
	if ((store === tails.map && op === "ListKeysAsync") || (store === ROSTER && op === "GetSortedAsync"))
		return "looks for crashed servers";
	if (store === ROSTER)
		return op === "RemoveAsync" ? "updates the list of servers" : "renews its entry in the list of servers";
	if (store === tails.map && owner !== undefined) {
		const where = service === "DataStore" ? ", in the DataStore" : "";
		if (op === "RemoveAsync") return `removes the log of ${owner}${where}`;
		if (owner === server) return `logs its unsaved changes${where}`;
		return `${op === "GetAsync" ? "reads" : "closes"} the log of ${owner}${where}`;
	}
	if (service === "Messaging" && owner !== undefined) {
		if (op === "PublishAsync") return saidIn(recording, call, owner).text;
		if (op !== "Deliver") return "listens for messages";
		const published = calls.find(({ id }) => id === call.published);
		return published === undefined
			? "receives a message"
			: `hears: ${published.server} ${saidIn(recording, published, owner).text}`;
	}
	if (service === "MemoryStore") return "checks or leaves a request for a lock";
	if (op.startsWith("List")) return "looks for further records or versions";
	const verbs: Record<string, string> = { GetAsync: "reads", UpdateAsync: "updates", RemoveAsync: "removes" };
	return `${verbs[op] ?? op} ${key === undefined ? store : titleOf(store, key)}`;
}

function answerOf({ service, outcome, wrote, answeredAt, at }: RecordedCall): Pick<Moment, "answer" | "tone"> {
	const after = answeredAt !== undefined && answeredAt > at ? ` after ${(answeredAt - at).toFixed(2)} s` : "";
	if (outcome === "failed") {
		return { answer: wrote ? "stored, but the response is lost" : "fails", tone: "bad" };
	}
	if (outcome === "cached") return { answer: "from the cache", tone: "good" };
	if (outcome === "cancelled") return { answer: `wrote nothing${after}`, tone: "warn" };
	if (outcome === "pending") {
		return { answer: `${wrote ? "stored, " : ""}no response by the end`, tone: "warn" };
	}
	const done = service === "DataStore" ? (wrote ? "stored" : "read") : service === "Messaging" ? "" : "ok";
	return { answer: `${done}${after}`.trim(), tone: "good" };
}

/** The virtual seconds at which a step stops: every start, change and answer, without the dull beats. */
export function stopsOf(recording: Recording): Array<number> {
	const end = recording.endsAt;
	const stops = new Set<number>([0, end]);
	for (const { at } of recording.events) stops.add(at);
	for (const call of recording.calls) {
		if (ofCall(recording, call).isBeat) continue;
		for (const at of [call.at, call.appliedAt, call.answeredAt]) if (at !== undefined) stops.add(at);
	}
	for (const { at } of recording.mishaps) stops.add(at);
	return [...stops].filter((at) => at >= 0 && at <= end).sort((a, b) => a - b);
}
