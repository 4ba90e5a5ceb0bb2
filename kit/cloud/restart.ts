import { Server } from "./server";

/** How long players take to reach the replacement server. */
const TRAVEL_SECONDS = 3;

/**
 * Simulates an update or maintenance: closes a server and moves all its players to a new one, which is passed to
 * `prepare` first. Yields until they have arrived and the old server has ended, and returns the new one. Call
 * `Server.announceRestart` beforehand to simulate Roblox's notice.
 */
export function restartServer(old: Server, prepare?: (replacement: Server) => void): Server {
	const { world } = old;
	const userIds = old.players().map((player) => player.UserId);
	const replacement = world.startServer();
	prepare?.(replacement);
	let arrived = false;
	world.after(TRAVEL_SECONDS, () => {
		for (const userId of userIds) replacement.join(userId);
		arrived = true;
	});
	old.shutdown();
	world.waitUntil(() => arrived);
	return replacement;
}
