import { Patch } from "../data/patchFormat";
import { TaskLibrary } from "../platform/platform";
import { checkColon } from "../util/callStyle";
import { Receiver, Replica } from "./receiver";

/** Every player's view, from a `replicate` call with `to: "everybody"`. */
export interface Replicas<T extends object> {
	/**
	 * Returns a player's replica. After that player leaves, the replica keeps its last data and disconnects its
	 * handlers. Does not yield. Throws if `player` is not a Player.
	 */
	of(player: Player): Replica<T>;
}

/** Keeps a {@link Receiver} for each player. Nothing here yields. */
export class Gallery<T extends object> implements Replicas<T> {
	private readonly receivers = new Map<Player, Receiver<T>>();

	public constructor(private readonly tasks: TaskLibrary) {}

	/** Asks for everybody's snapshots, and follows the server from then on. */
	public listen(remote: RemoteEvent): void {
		remote.OnClientEvent.Connect((sequence: number, patch: Patch, owner?: Player) => {
			// The owner is nil if that Player has left, or has not replicated yet. A new player's snapshot must be resent.
			if (owner === undefined || !this.of(owner).receive(sequence, patch)) remote.FireServer();
		});
		remote.FireServer();
	}

	public of(player: Player): Receiver<T> {
		checkColon(this, Gallery);
		// The emulated cloud's players are tables.
		const isPlayer = typeIs(player, "Instance") ? player.IsA("Player") : typeIs(player, "table");
		if (!isPlayer) error(`Baton: replicas:of needs a Player, not ${typeOf(player)}`, 2);
		const receiver = this.receivers.get(player) ?? new Receiver<T>(this.tasks);
		if (player.Parent !== undefined) this.receivers.set(player, receiver);
		return receiver;
	}

	/** Closes the replica of a player who has left. */
	public forget(player: Player): void {
		this.receivers.get(player)?.close();
		this.receivers.delete(player);
	}
}
