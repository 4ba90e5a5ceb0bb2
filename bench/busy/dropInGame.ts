import { ReplicatedStorage } from "@rbxts/services";
import { ProfileStore } from "../../src";
import { playOnData } from "./byHand";
import { BusyData, BusyGame } from "./play";

export const storage = ReplicatedStorage;

export const games: Record<string, BusyGame> = {
	// The game of ProfileStore in peerGames.ts, after its switch.
	scanning: (onReady) => {
		const store = ProfileStore.New<BusyData>("PlayerData", { coins: 0 });
		playOnData((key) => store.StartSessionAsync(key).Data, onReady);
	},
};
