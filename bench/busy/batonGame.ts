import { ReplicatedStorage } from "@rbxts/services";
import { DataDriver, leaderstats, Profile, replicate } from "../../src";
import { waitForRemote } from "../../src/platform/instances";
import { BusyData, BusyGame, tellNobody } from "./play";

const gameWith =
	(earn: (profile: Profile<BusyData>, coins: number) => void, hasPaths: boolean): BusyGame =>
	(onReady) => {
		const playerData = new DataDriver<BusyData>({ name: "PlayerData", defaults: { coins: 0 } });
		replicate(playerData, ({ coins, pets, plot }) => ({ coins, pets, plot }));
		leaderstats(playerData, { Coins: (data) => data.coins });
		const remote = waitForRemote("PlayerData");
		playerData.onReady.connect((player, profile) => {
			// The kit's way to play a client, which asks for its snapshot.
			remote.FireServer(player);
			const path = hasPaths ? [profile.data.pets !== undefined ? "pets" : "plot"] : undefined;
			onReady(player, {
				earn: (coins) => earn(profile, coins),
				change: (change) => profile.edit((data) => change(data, tellNobody), path),
			});
		});
		playerData.attach();
	};

export const storage = ReplicatedStorage;

export const games: Record<string, BusyGame> = {
	increment: gameWith((profile, coins) => profile.increment("coins", coins), true),
	edit: gameWith((profile, coins) => profile.edit((data) => (data.coins += coins)), false),
};
