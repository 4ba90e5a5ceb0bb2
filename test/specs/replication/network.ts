import { Receiver, Replica } from "../../../src/client/receiver";
import { Gallery } from "../../../src/client/gallery";
import { DeepReadonly } from "../../../src/data/deepReadonly";
import { Replicator } from "../../../src/replication/replicator";
import { decodeJson, encodeJson } from "../../../kit/cloud/json";
import { Game } from "../game";

class Event {
	public handler?: (...args: Array<unknown>) => void;

	public Connect(handler: Callback): void {
		this.handler = handler;
	}
}

/** A client's end of the RemoteEvent. */
export class ClientEnd {
	public readonly OnClientEvent = new Event();
	/** Everything that was sent to this client, as JSON. */
	public readonly got = new Array<string>();
	public isLosing = false;
	/** The user whose Player has not replicated to this client, and so arrives as nil. */
	public unknownUserId?: number;

	public constructor(private readonly send: (...args: Array<unknown>) => void) {}

	public FireServer(...args: Array<unknown>): void {
		this.send(...args);
	}
}

/** A mock RemoteEvent between Baton's real server and client code, which share no table. */
export class Network<T extends object, V extends object> {
	public readonly OnServerEvent = new Event();
	/** How often the server has called the remote. */
	public calls = 0;
	private readonly ends = new Map<Player, ClientEnd>();

	public constructor(
		private readonly lobby: Game<T>,
		pick: (data: DeepReadonly<T>) => V,
		publicName?: string,
	) {
		lobby.run(() => new Replicator(lobby.driver, pick, this as unknown as RemoteEvent, publicName).start());
	}

	public FireAllClients(sequence: number, patch: unknown, owner: Player): void {
		this.calls += 1;
		for (const player of this.lobby.server.platform.players.GetPlayers())
			this.deliver(player, sequence, patch, owner);
	}

	public FireClient(player: Player, sequence: number, patch: unknown, owner?: Player): void {
		this.calls += 1;
		this.deliver(player, sequence, patch, owner);
	}

	private deliver(player: Player, sequence: number, patch: unknown, owner?: Player): void {
		const client = this.endOf(player);
		const text = encodeJson([sequence, patch]);
		client.got.push(text);
		if (owner?.UserId === client.unknownUserId) owner = undefined;
		if (!client.isLosing) client.OnClientEvent.handler!(sequence, (decodeJson(text) as Array<unknown>)[1], owner);
	}

	public endOf(player: Player): ClientEnd {
		const send = (...args: Array<unknown>) =>
			this.lobby.server.spawn(() => this.OnServerEvent.handler!(player, ...args));
		if (!this.ends.has(player)) this.ends.set(player, new ClientEnd(send));
		return this.ends.get(player)!;
	}

	/** Starts a client that reads everybody's views. */
	public watch(player: Player): Gallery<V> {
		const gallery = new Gallery<V>(this.lobby.server.platform.task);
		gallery.listen(this.endOf(player) as unknown as RemoteEvent);
		return gallery;
	}

	/** Starts the player's client. */
	public start(player: Player): Replica<V> {
		const receiver = new Receiver<V>(this.lobby.server.platform.task);
		receiver.listen(this.endOf(player) as unknown as RemoteEvent);
		return receiver;
	}
}
