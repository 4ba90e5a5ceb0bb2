import { Connection, PlayersService } from "../../../src/platform/platform";

class PlayerEvent {
	private readonly handlers = new Set<(player: Player) => void>();

	public Connect(handler: (player: Player) => void): Connection {
		const { handlers } = this;
		handlers.add(handler);
		return {
			Disconnect() {
				handlers.delete(handler);
			},
		};
	}

	public fire(player: Player): void {
		for (const handler of [...this.handlers]) task.spawn(handler, player);
	}
}

/** `Players` for a task, which has none: tables with what a driver uses of a player. */
export class StandIns implements PlayersService {
	public readonly PlayerAdded = new PlayerEvent();
	public readonly PlayerRemoving = new PlayerEvent();
	private readonly here = new Array<Player>();

	public GetPlayers(): Array<Player> {
		return [...this.here];
	}

	public join(userId: number): Player {
		const kick = (): thread => task.defer(() => this.leave(player));
		const player = { UserId: userId, Name: `StandIn${userId}`, Parent: this, Kick: kick } as unknown as Player;
		this.here.push(player);
		this.PlayerAdded.fire(player);
		return player;
	}

	public leave(player: Player): void {
		const index = this.here.indexOf(player);
		if (index < 0) return;
		this.here.remove(index);
		this.PlayerRemoving.fire(player);
		player.Parent = undefined;
	}
}
