import { isInServer } from "../driver/isInServer";
import { Platform } from "../platform/platform";

/** The minimum interval between a client's snapshots. Earlier requests are coalesced and answered when it ends. */
const REQUEST_SECONDS = 5;

/** The clients that have asked a replica's remote for snapshots. Nothing here yields. */
export class Listeners {
	/** When each player's latest snapshot was sent or is due. Limits requests to one per `REQUEST_SECONDS`. */
	private readonly requestedAt = new Map<Player, number>();

	public constructor(
		private readonly platform: Platform,
		private readonly remote: RemoteEvent,
	) {}

	public start(answer: (player: Player) => void): void {
		const { platform, requestedAt } = this;
		// Ignore all arguments from the client.
		this.remote.OnServerEvent.Connect((player) => {
			const [now, last] = [platform.clock(), requestedAt.get(player) ?? -math.huge];
			if (last > now || !isInServer(player)) return;
			const dueAt = math.max(now, last + REQUEST_SECONDS);
			requestedAt.set(player, dueAt);
			if (dueAt === now) answer(player);
			else platform.task.delay(dueAt - now, () => requestedAt.has(player) && answer(player));
		});
		platform.players.PlayerRemoving.Connect((player) => requestedAt.delete(player));
	}

	public has(player: Player): boolean {
		return this.requestedAt.has(player);
	}

	public isEmpty(): boolean {
		return this.requestedAt.isEmpty();
	}

	/** Returns true if every player's client is listening. */
	public areAll(): boolean {
		return this.platform.players.GetPlayers().every((player) => this.requestedAt.has(player));
	}

	/** Sends an event to all listeners. Broadcasts only if `areAll`, since Roblox would queue it for other clients. */
	public fire(areAll: boolean, ...args: Array<unknown>): void {
		if (areAll) this.remote.FireAllClients(...args);
		else for (const [player] of this.requestedAt) this.remote.FireClient(player, ...args);
	}
}
