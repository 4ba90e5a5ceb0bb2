import { Players } from "@rbxts/services";
import { playerData } from "../data";
import { teleport } from "../teleport";
import { isTester } from "./access";
import { faults } from "./faults";
import { Snapshot, snapshotOf } from "./report";

export const CRASHED = "A tester simulated a crash of this server";

/** Moves players to a new server without saving, and kicks those whose teleport fails. Yields. */
function evacuate(players: Array<Player>, snapshots: Array<Snapshot>): void {
	if (teleport(players, snapshots) === undefined) return;
	for (const player of players) if (player.Parent !== undefined) player.Kick(`${CRASHED}. Please rejoin.`);
}

/** Cuts Baton off from all services for good. `trader` replaces the snapshot of that player. Does not yield. */
export function crashServer(trader?: Snapshot): void {
	if (faults.isCrashed) return;
	faults.isCrashed = true;
	const players = Players.GetPlayers();
	const snapshots = players.filter(isTester).mapFiltered((player) => {
		const profile = playerData.profileOf(player);
		return player.UserId === trader?.userId ? trader : profile && snapshotOf(player, "Crash", profile.data);
	});
	task.spawn(evacuate, players, snapshots);
	// Roblox can still send players here, and their data would never load.
	Players.PlayerAdded.Connect((player) => evacuate([player], []));
}
