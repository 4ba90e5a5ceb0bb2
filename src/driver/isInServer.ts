/** Returns true if `player` is on this server, including during `PlayerRemoving`. Does not yield. */
export function isInServer(player: Player): boolean {
	// Constant time, unlike searching `GetPlayers`.
	return player.Parent !== undefined;
}
