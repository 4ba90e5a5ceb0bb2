import { DataDriver, toStored } from "@rbxts/baton";
import { HttpService } from "@rbxts/services";
import { START_COINS } from "../shared/settings";
import type { Item, ShownData } from "../shared/types";
import { platform, STUDIO_JOB_ID } from "./panel/faults";

/** Creates an item in the color of its first owner. */
export function newItem(kind: string, owner: Player): Item {
	return {
		id: HttpService.GenerateGUID(false),
		kind,
		color: toStored(Color3.fromHSV((owner.UserId % 12) / 12, 1, 1)),
	};
}

export interface PlayerData extends ShownData {
	readonly isNew: boolean;
	/** Unix seconds. */
	readonly lastPlayed: number;
}

/** A session lock keeps each player's data on one server at a time. */
export const playerData = new DataDriver<PlayerData>({
	name: "PlayerData",
	defaults: { coins: START_COINS, items: [], equipped: false, history: [], isNew: true, lastPlayed: 0 },
	// Rejects edits that grow a player's data beyond this, so that nobody can fill the write-ahead log.
	maxBytes: 100_000,
	// The first version's items had no color. Unlike a migration, this lets that version load them again.
	fill: (data) => {
		for (const item of data.items) item.color ??= toStored(new Color3(1, 1, 1));
	},
	// Only the test panel needs these two options, to inject faults and to recognize Studio's locks.
	platform,
	jobId: STUDIO_JOB_ID,
});
