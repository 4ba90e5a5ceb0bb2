import { health } from "@rbxts/baton";
import { Players, RunService } from "@rbxts/services";
import { panelRemote } from "../../shared/remotes";
import { isTester } from "./access";
import { faults } from "./faults";
import { readLock } from "./lock";

const REFRESH_SECONDS = 1;
/** Each read of a lock costs one DataStore request. */
const LOCK_SECONDS = 5;

const results = new Map<Player, string>();
Players.PlayerRemoving.Connect((player) => results.delete(player));

/** Sets the last lines of a player's panel. */
export function showResult(player: Player, text: string): void {
	if (player.Parent !== undefined) results.set(player, text);
}

function statusText(player: Player, lock: string): string {
	const state = faults.isCrashed ? "crashed" : faults.isStalled ? "saves stalled" : "running";
	const { dataStores, memoryStore, messaging, unprotectedSeconds } = health();
	return [
		`Server ${RunService.IsStudio() ? "in Studio" : game.JobId.sub(1, 8)}: ${state}`,
		`Session lock: ${lock}`,
		`DataStore: ${dataStores}, MemoryStore: ${memoryStore}, Messaging: ${messaging}`,
		"Unprotected changes: %.1f s".format(unprotectedSeconds),
		results.get(player) ?? "Loading your data...",
	].join("\n");
}

/** Keeps a tester's panel up to date until the player leaves. Other players are sent nothing. */
export function sendStatus(player: Player): void {
	const every = (seconds: number, action: () => void): thread =>
		task.spawn(() => {
			while (player.Parent !== undefined) {
				if (isTester(player)) action();
				task.wait(seconds);
			}
		});
	let lock = "reading...";
	every(LOCK_SECONDS, () => (lock = readLock(player)));
	every(REFRESH_SECONDS, () => panelRemote.FireClient(player, statusText(player, lock)));
}
