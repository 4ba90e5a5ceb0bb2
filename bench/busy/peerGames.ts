import { createCollection } from "@rbxts/lapis";
import ProfileStore from "@rbxts/profile-store";
import { Players, ReplicatedStorage } from "@rbxts/services";
import { displaysByHand, playOnData } from "./byHand";
import { BusyData, BusyGame, tellNobody } from "./play";

export const storage = ReplicatedStorage;

export const games: Record<string, BusyGame> = {
	// It shows a player nothing.
	bare: (onReady) => {
		const store = ProfileStore.New<BusyData>("PlayerData", { coins: 0 });
		Players.PlayerAdded.Connect((player) => {
			const { Data } = store.StartSessionAsync(`Player_${player.UserId}`);
			onReady(player, { earn: (coins) => (Data.coins += coins), change: (change) => change(Data, tellNobody) });
		});
	},
	ProfileStore: (onReady) => {
		const store = ProfileStore.New<BusyData>("PlayerData", { coins: 0 });
		playOnData((key) => store.StartSessionAsync(key).Data, onReady);
	},
	Lapis: (onReady) => {
		const collection = createCollection<BusyData & Record<string, unknown>>("PlayerData", {
			defaultData: { coins: 0 },
		});
		const displayFor = displaysByHand();
		Players.PlayerAdded.Connect((player) => {
			const document = collection.load(`Player_${player.UserId}`, [player.UserId]).expect();
			const display = displayFor(player, document.read());
			onReady(player, {
				earn: (coins) => {
					document.write({ ...document.read(), coins: document.read().coins + coins });
					display.coins(document.read().coins);
				},
				change: (change) => {
					const { pets, plot } = document.read();
					const data = {
						...document.read(),
						pets: pets && table.clone(pets),
						plot: plot && table.clone(plot),
					};
					change(data, display.tell);
					document.write(data);
				},
			});
		});
	},
};
