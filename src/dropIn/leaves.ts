import { Platform } from "../frontEnd/entry";

/**
 * Calls `handler` when a player leaves, before the game's own handlers, and perhaps again after them. Roblox promises no order
 * of handlers, so it connects now, and anew at each call of the function that it returns: one of the two is at either end.
 * Neither yields.
 */
export function beforeLeaves(platform: Platform, handler: (player: Player) => void): () => void {
	const { players, task: tasks } = platform;
	let newest: { Disconnect(): void } | undefined;
	// Connections end with the script whose thread has made them.
	tasks.spawn(() => players.PlayerRemoving.Connect(handler));
	return () =>
		tasks.spawn(() => {
			newest?.Disconnect();
			newest = players.PlayerRemoving.Connect(handler);
		});
}
