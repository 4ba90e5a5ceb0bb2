/** Whether a user is one of Studio's test players, who have negative ids and no account. Pure. */
export function isTestPlayer(userId: number): boolean {
	return userId < 0;
}

/** The ids that a data store's key may be tagged with. Roblox may refuse a write that names a test player. Pure. */
export function withoutTestPlayers(userIds: ReadonlyArray<number>): Array<number> {
	// Keep values that are not numbers, so that the DataStore rejects them with its own error.
	return userIds.filter((userId) => !typeIs(userId, "number") || !isTestPlayer(userId));
}
