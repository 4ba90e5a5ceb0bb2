import { Platform } from "../frontEnd";

/**
 * Calls `handler` when a player leaves, before the game's own handlers and possibly again after them. Roblox guarantees
 * no handler order, so it keeps two connections: the one made now, and one that the returned function renews. One of
 * them is always first. Neither yields.
 */
export function beforeLeaves(platform: Platform, handler: (player: Player) => void): () => void {
	const { players, task: tasks } = platform;
	let newest: { Disconnect(): void } | undefined;
	// Connect from Baton's own thread, since a connection ends when the script that made it is destroyed.
	tasks.spawn(() => players.PlayerRemoving.Connect(handler));
	return () =>
		tasks.spawn(() => {
			newest?.Disconnect();
			newest = players.PlayerRemoving.Connect(handler);
		});
}
