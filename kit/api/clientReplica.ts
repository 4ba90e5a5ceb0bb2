import { Gallery } from "../../src/client/gallery";
import { Receiver } from "../../src/client/receiver";
import { isForEverybody } from "../../src/platform/instances";
import { BootedGame } from "./host";
import { Server } from "../cloud/server";

/** Runs Baton's real client code for one player. The server's events are delivered lazily, on each `get`. */
export class ClientReplica {
	private readonly receiver: Receiver<object> | Gallery<object>;
	private readonly remote: string;
	private handler?: Callback;
	private delivered = 0;

	/** Asks the server for a snapshot. Throws if the game replicates nothing of that name. */
	public constructor(
		server: Server,
		private readonly booted: BootedGame,
		private readonly player: Player,
		name: string,
	) {
		this.remote = `Baton_${name}`;
		const remote = booted.game.GetService("ReplicatedStorage").FindFirstChild(this.remote);
		this.receiver =
			remote !== undefined && isForEverybody(remote) ? new Gallery(server.task) : new Receiver(server.task);
		const hear = (handler: Callback): void => {
			this.handler = handler;
		};
		const ask = (): void => booted.fire(this.remote, player, []);
		const event = { OnClientEvent: { Connect: (_: unknown, handler: Callback) => hear(handler) }, FireServer: ask };
		this.receiver.listen(event as unknown as RemoteEvent);
	}

	/** Returns the data of `owner`, or undefined before the snapshot. Throws for another player's private view. */
	public get(owner = this.player): object | undefined {
		const events = this.booted.received(this.remote, this.player);
		while (this.delivered < events.size()) {
			const [sequence, patch, from] = events[this.delivered++];
			this.handler!(sequence, patch, from);
		}
		if (this.receiver instanceof Gallery) return this.receiver.of(owner).get();
		if (owner !== this.player)
			error(`${this.remote} is sent to its owner only. Give replicate the option to = "everybody".`, 4);
		return this.receiver.get();
	}
}
