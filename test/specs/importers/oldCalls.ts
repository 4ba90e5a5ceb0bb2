import ProfileStore from "@rbxts/profile-store";

/** Sends a player of the old game a message, as ProfileStore does. Yields. */
export function send(key: string, coins: number): boolean {
	return ProfileStore.New("PlayerData", { coins: 0 }).MessageAsync(key, { coins });
}

/** Returns true if the old game can steal the key's session, without asking its holder. Yields. */
export function steals(key: string): boolean {
	return ProfileStore.New("PlayerData", { coins: 0 }).StartSessionAsync(key, { Steal: true }) !== undefined;
}
