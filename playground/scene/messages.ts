import type { RecordedCall, Recording } from "../../scenarios/results/recording.ts";

/** What a server says to another one. */
export interface Said {
	/** For the list of events, as what its sender does. */
	readonly text: string;
	/** For the stage. */
	readonly label: string;
}

/** The parts of a message of src/handoff/wire.ts that tell what it means. */
interface Wire {
	readonly T?: string;
	readonly K?: string;
	/** The server that waits for an answer. */
	readonly R?: string;
}

/** What a published message says to its receiver. */
export function saidIn(recording: Recording, call: RecordedCall, receiver: string): Said {
	if (call.message === undefined) return { text: `sends ${receiver} a message`, label: "message" };
	const { T, K = "", R } = JSON.parse(call.message) as Wire;
	const record = `${K}'s record`;
	if (T === "A") return { text: `tells ${receiver} that its message has arrived`, label: "got it" };
	if (T === "Q") return { text: `asks ${receiver} to release ${record}`, label: "release it?" };
	if (T === "M" && R !== undefined) return { text: `asks ${receiver} to save ${record}`, label: "save it?" };
	if (T === "M") return { text: `tells ${receiver} to look at ${record}`, label: "look!" };
	if (hasAskedToSave(recording, call, receiver, K)) {
		return { text: `tells ${receiver} that ${record} is saved`, label: "it is saved" };
	}
	return { text: `tells ${receiver} that ${record} is free`, label: "it is free" };
}

/** One kind of reply answers both questions: what the receiver has asked last tells which of them. */
function hasAskedToSave({ calls }: Recording, reply: RecordedCall, receiver: string, key: string): boolean {
	let isSave = false;
	for (const { id, server, op, message } of calls) {
		if (id >= reply.id) break;
		if (server !== receiver || op !== "PublishAsync" || message === undefined) continue;
		const { T, K } = JSON.parse(message) as Wire;
		if (K === key && T !== "R") isSave = T === "M";
	}
	return isSave;
}
