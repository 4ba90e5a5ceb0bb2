// Creates the remotes and leaderstats values that show data to players. Clients load this module too.

import { Players, ReplicatedStorage } from "@rbxts/services";

const CLIENT_MODULE = "BatonClient";
/** The attribute that marks the remote of a public view, whose events also name the data's owner. */
const TO_EVERYBODY = "ToEverybody";

const remoteName = (name: string): string => `Baton_${name}`;

/** Roblox's `task`, for a client: it has no `Platform`. */
export const clientTasks = (): typeof task => task;
export const clientPlayers = (): Players => Players;

/**
 * Makes the RemoteEvent of a replica, or adopts one that was saved with the place. Returns undefined if the name is in
 * use. Does not yield.
 */
export function createRemote(name: string, isPublic: boolean): RemoteEvent | undefined {
	const remote = ReplicatedStorage.FindFirstChild(remoteName(name)) ?? new Instance("RemoteEvent");
	// A remote in use is not archivable, which also keeps it out of a saved place.
	if (!remote.IsA("RemoteEvent") || !remote.Archivable) return undefined;
	remote.Archivable = false;
	remote.Name = remoteName(name);
	remote.SetAttribute(TO_EVERYBODY, isPublic || undefined);
	remote.Parent = ReplicatedStorage;
	return remote;
}

export function isForEverybody(remote: Instance): boolean {
	return remote.GetAttribute(TO_EVERYBODY) === true;
}

/** Yields until the server has created the replica's remote. */
export function waitForRemote(name: string): RemoteEvent {
	return ReplicatedStorage.WaitForChild(remoteName(name)) as RemoteEvent;
}

/** The Luau package lives where clients cannot see it, so its client module is copied out. Does not yield. */
export function shareClientModule(): void {
	const module = script.Parent?.Parent?.FindFirstChild(CLIENT_MODULE);
	if (module !== undefined && ReplicatedStorage.FindFirstChild(CLIENT_MODULE) === undefined)
		module.Clone().Parent = ReplicatedStorage;
}

/** The attribute that marks the values created by Baton. */
const OWN_STAT = "BatonStat";

function canHold(stat: Instance, value: number | string): boolean {
	if (stat.IsA("NumberValue")) return typeIs(value, "number");
	if (stat.IsA("IntValue")) return typeIs(value, "number") && math.abs(value) < 2 ** 63;
	// The game's own StringValue may show a number as text. One that Baton has created is replaced by a NumberValue
	// instead, so that the game's scripts read a number.
	return stat.IsA("StringValue") && (typeIs(value, "string") || stat.GetAttribute(OWN_STAT) === undefined);
}

/** A column of one player in Roblox's player list. */
export interface ShownStat {
	/** The class of the game's instance that Baton replaced, if any. */
	readonly replaced?: string;
	/** Updates the value in place. Returns false if {@link showStat} must be called again. Does not yield. */
	readonly change: (value: number | string) => boolean;
}

function shownIn(folder: Instance, stat: Instance, first: number | string, replaced?: string): ShownStat {
	const [player, name, isText, isWhole] = [folder.Parent, stat.Name, stat.IsA("StringValue"), stat.IsA("IntValue")];
	const change = (value: number | string): boolean => {
		if (type(value) !== type(first) || (isWhole && !canHold(stat, value))) return false;
		// The game may have removed or renamed the value or its folder.
		if (stat.Parent !== folder || stat.Name !== name) return false;
		if (folder.Parent !== player || folder.Name !== "leaderstats") return false;
		(stat as ValueBase).Value = isText ? tostring(value) : value;
		return true;
	};
	return { replaced, change };
}

/**
 * Shows a value in Roblox's player list, where a higher `priority` stands further left. Uses the game's own instance of
 * that name if it can hold the value; otherwise replaces it. Does not yield.
 */
export function showStat(player: Player, name: string, value: number | string, priority: number): ShownStat {
	let folder = player.FindFirstChild("leaderstats");
	if (folder === undefined) {
		folder = new Instance("Folder");
		folder.Name = "leaderstats";
		folder.Parent = player;
	}
	const shown = folder.FindFirstChild(name);
	const isUsable = shown !== undefined && canHold(shown, value);
	const stat = isUsable ? shown : new Instance(typeIs(value, "number") ? "NumberValue" : "StringValue");
	(stat as ValueBase).Value = stat.IsA("StringValue") ? tostring(value) : value;
	if (stat.FindFirstChild("Priority") === undefined) {
		const rank = new Instance("NumberValue");
		rank.Name = "Priority";
		rank.Value = priority;
		rank.Parent = stat;
	}
	if (isUsable) return shownIn(folder, stat, value);

	const replaced = shown?.GetAttribute(OWN_STAT) === undefined ? shown?.ClassName : undefined;
	shown?.Destroy();
	stat.Name = name;
	stat.SetAttribute(OWN_STAT, true);
	stat.Parent = folder;
	return shownIn(folder, stat, value, replaced);
}
