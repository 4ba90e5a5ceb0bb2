import { Players, ReplicatedStorage } from "@rbxts/services";
import { BusyData, BusyGame, Tell } from "./play";

/** What one player is shown. Nothing yields. */
export interface Display {
	readonly coins: (coins: number) => void;
	readonly tell: Tell;
}

/**
 * The player list and the client's view, as games write them whose library has nothing for that: a value in `leaderstats`,
 * one snapshot, and an event with the path and the value of each change.
 */
export function displaysByHand(): (player: Player, data: BusyData) => Display {
	const remote = new Instance("RemoteEvent");
	remote.Name = "PlayerView";
	remote.Parent = ReplicatedStorage;
	return (player, { coins, pets, plot }) => {
		const folder = new Instance("Folder");
		folder.Name = "leaderstats";
		const stat = new Instance("NumberValue");
		stat.Name = "Coins";
		stat.Value = coins;
		stat.Parent = folder;
		folder.Parent = player;
		remote.FireClient(player, "set", [], { coins, pets, plot });
		return {
			coins: (now) => {
				stat.Value = now;
				remote.FireClient(player, "set", ["coins"], now);
			},
			tell: (action, field, key, value) => remote.FireClient(player, action, [field, key], value),
		};
	};
}

/** The game for ProfileStore's API, which changes a profile's `Data` in place. `load` yields, and returns that table. */
export function playOnData(load: (key: string) => BusyData, onReady: Parameters<BusyGame>[0]): void {
	const displayFor = displaysByHand();
	Players.PlayerAdded.Connect((player) => {
		const data = load(`Player_${player.UserId}`);
		const display = displayFor(player, data);
		onReady(player, {
			earn: (coins) => display.coins((data.coins += coins)),
			change: (change) => change(data, display.tell),
		});
	});
}
