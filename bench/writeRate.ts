import { Server } from "../kit/cloud/server";

/** Returns the DataStore writes per player and minute that `server` has made from `since` until now. */
export function writeRate(server: Server, players: number, since: number): number {
	const { world } = server;
	const calls = world.trace.select({ service: "DataStore", op: "UpdateAsync", server, since });
	// A cached call never leaves the server.
	return calls.filter(({ outcome }) => outcome !== "cached").size() / players / ((world.now() - since) / 60);
}
