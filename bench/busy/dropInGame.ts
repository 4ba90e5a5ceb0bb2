import { Players, ReplicatedStorage } from "@rbxts/services";
import { ProfileStore } from "../../src";
import { displaysByHand } from "./byHand";
import { BusyData, BusyGame } from "./play";

export const storage = ReplicatedStorage;

export const games: Record<string, BusyGame> = {
	// The game of ProfileStore in peerGames.ts, after its switch.
	scanning: (onReady) => {
		const store = ProfileStore.New<BusyData>("PlayerData", { coins: 0 });
		const displayFor = displaysByHand();
		Players.PlayerAdded.Connect((player) => {
			const { Data } = store.StartSessionAsync(`Player_${player.UserId}`);
			const display = displayFor(player, Data);
			onReady(player, {
				earn: (coins) => display.coins((Data.coins += coins)),
				change: (change) => change(Data, display.tell),
			});
		});
	},
};
