import { robloxPlatform } from "@rbxts/baton";
import { playerData } from "../data";
import { STUDIO_JOB_ID } from "./faults";

const { dataStores, isStudio, uncachedRead } = robloxPlatform();
/** Baton keeps Studio's data in a scope of its own. */
const SCOPE = isStudio ? "Studio" : "global";
const NO_ACCESS = "in memory, because Studio has no DataStore access";
const NO_ACCESS_ERRORS = ["publish", "studio"];
let hasAccess = true;

/** Describes the session lock in a player's stored record. It reads the DataStore directly, bypassing faults. Yields. */
export function readLock(player: Player): string {
	if (!hasAccess) return NO_ACCESS;
	try {
		const [record] = dataStores
			.GetDataStore(playerData.name, SCOPE)
			.GetAsync(`Player_${player.UserId}`, uncachedRead);
		const holder = (record as { Lock?: { JobId: string } } | undefined)?.Lock?.JobId;
		if (holder === undefined) return "free";
		return holder === (STUDIO_JOB_ID ?? game.JobId) ? "held by this server" : `held by server ${holder.sub(1, 8)}`;
	} catch (cause) {
		const message = tostring(cause);
		hasAccess = !isStudio || NO_ACCESS_ERRORS.every((word) => message.lower().find(word)[0] === undefined);
		return hasAccess ? `unknown (${message})` : NO_ACCESS;
	}
}
