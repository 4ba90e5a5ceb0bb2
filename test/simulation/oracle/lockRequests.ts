import { decodeJson } from "../../../kit/cloud/json";
import { World } from "../../../kit/cloud/world";
import { RequestMessage } from "../../../src/handoff/wire";

/** A server's request for another's lock. */
export interface Request {
	readonly at: number;
	readonly server: string;
	readonly key: string;
	readonly token?: string;
}

/** Returns all release requests that were sent so far, oldest first. */
export function requestsIn(world: World): Array<Request> {
	return world.trace.calls.mapFiltered(({ op, message, at, server }) => {
		if (op !== "PublishAsync" || message?.find('"T":"Q"', 1, true)[0] === undefined) return undefined;
		const { K, L } = decodeJson(message) as RequestMessage;
		return { at, server, key: K, token: L };
	});
}
