import { isHere } from "../driver/isHere";
import { Platform } from "../platform/platform";

/** A client's requests count at most once in so many seconds. Those that come sooner are answered together, then. */
const REQUEST_SECONDS = 5;

/** The clients that have asked a replica's remote for snapshots. Nothing here yields. */
export class Listeners {
	/** When each one's last request counted, or will. */
	private readonly requestedAt = new Map<Player, number>();

	public constructor(
		private readonly platform: Platform,
		private readonly remote: RemoteEvent,
	) {}

	public start(answer: (player: Player) => void): void {
		const { platform, requestedAt } = this;
		// Whatever else a client sends is never read.
		this.remote.OnServerEvent.Connect((player) => {
			const [now, last] = [platform.clock(), requestedAt.get(player) ?? -math.huge];
			if (last > now || !isHere(player)) return;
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

	/** Whether every client of the server is one. */
	public areAll(): boolean {
		return this.platform.players.GetPlayers().every((player) => this.requestedAt.has(player));
	}

	/** Sends an event to each. Roblox would queue it for a client that does not listen yet, so that needs `areAll`. */
	public fire(areAll: boolean, ...args: Array<unknown>): void {
		if (areAll) this.remote.FireAllClients(...args);
		else for (const [player] of this.requestedAt) this.remote.FireClient(player, ...args);
	}
}
