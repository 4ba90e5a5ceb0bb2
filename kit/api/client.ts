import { addColonHints } from "../cloud/colonHints";
import { ClientReplica } from "./clientReplica";
// eslint-disable-next-line @typescript-eslint/consistent-type-imports -- the public classes name each other
import type { GameServer } from "./gameServer";
import { processReceipt } from "./processReceipt";
import { checkNumber, warnUnlessNumber } from "./unknownOptions";

/** The default seconds between leaving one server and joining the next. */
const TRAVEL_SECONDS = 3;

/** An emulated player. {@link GameServer.join} creates one. */
export class Client {
	/** The `Player` that the server's scripts see. Each join creates a new one. */
	public player: Player;
	/** The number of events that {@link receive} has returned, by RemoteEvent. */
	private taken = new Map<string, number>();
	private readonly replicas = new Map<string, ClientReplica>();

	/** @internal */
	public constructor(
		/** The server that the player is on, or was on last. */
		public server: GameServer,
		/** The player's `UserId`, which stays the same after a teleport or a rejoin. */
		public readonly userId: number,
		/** The player's `Name`. */
		public readonly name: string,
	) {
		this.player = server.cloud.act(() => this.enter(server));
	}

	/** @internal */
	public arrive(server: GameServer, joinData?: object): void {
		this.server = server;
		this.taken = new Map();
		this.replicas.clear();
		this.player = this.enter(server, joinData);
	}

	/**
	 * Returns true if the player is on {@link server} and has not been kicked.
	 *
	 * ```ts
	 * expect(ann.isPlaying()).to.equal(true);
	 * ```
	 */
	public isPlaying(): boolean {
		return this.server.isRunning() && this.server.server.players().includes(this.player);
	}

	/**
	 * Returns the message of the player's kick since the last join, or undefined.
	 *
	 * ```ts
	 * expect(ann.kickMessage()).to.equal("You play on another device.");
	 * ```
	 */
	public kickMessage(): string | undefined {
		return this.server.server.kicks.find(({ player }) => player === this.player)?.message;
	}

	/**
	 * Leaves the game.
	 *
	 * ```ts
	 * ann.leave();
	 * ```
	 */
	public leave(): void {
		this.server.cloud.act(() => this.server.server.leave(this.player));
	}

	/**
	 * Joins `server`, which defaults to the server that the player was on.
	 *
	 * ```ts
	 * ann.leave();
	 * ann.join(otherServer);
	 * ```
	 */
	public join(server = this.server): void {
		if (this.isPlaying())
			error(`${this.name} is still on ${this.server.server.name}. Call leave before join, or use hop.`, 3);
		server.cloud.act(() => this.arrive(server));
	}

	/**
	 * Leaves, and joins another server `seconds` later (default: 3), as after a teleport. Yields until then.
	 *
	 * ```ts
	 * ann.hop(otherServer);
	 * ```
	 */
	public hop(server: GameServer, seconds = TRAVEL_SECONDS): void {
		if ((seconds as unknown) !== false) checkNumber("hop", "seconds", seconds, "client:hop(server, 3)");
		this.leave();
		this.server.cloud.wait(seconds);
		this.join(server);
	}

	/**
	 * Fires a RemoteEvent as this player's LocalScript would. Pass its name, or its path if several have that name.
	 *
	 * ```ts
	 * ann.fire("BuyPet", "Rex");
	 * ann.fire("ReplicatedStorage/Remotes/BuyPet", "Rex");
	 * ```
	 */
	public fire(remote: string, ...args: Array<unknown>): void {
		this.server.cloud.act(() => this.server.booted.fire(remote, this.player, args));
	}

	/**
	 * Calls a RemoteFunction as this player's LocalScript would. Yields until it returns.
	 *
	 * ```ts
	 * const price = ann.invoke("PriceOf", "Rex");
	 * ```
	 */
	public invoke(remote: string, ...args: Array<unknown>): unknown {
		return this.server.run(() => this.server.booted.invoke(remote, this.player, args));
	}

	/**
	 * Returns the arguments of the next unread event that the server sent to this player, as one array, even in Luau.
	 * Waits up to `seconds` (default: 60) for one, and then throws.
	 *
	 * ```ts
	 * ann.fire("BuyPet", "Rex");
	 * const [answer] = ann.receive("BuyPet");
	 * ```
	 */
	public receive(remote: string, seconds = 60): Array<unknown> {
		checkNumber("receive", "seconds", seconds, 'client:receive("BuyPet", 60)');
		const { cloud, booted } = this.server;
		const taken = this.taken.get(remote) ?? 0;
		const last = cloud.now() + seconds;
		let events = booted.received(remote, this.player);
		while (events.size() <= taken) {
			if (cloud.now() >= last) {
				const advice = "Check that the server fires it for this player, or pass more seconds.";
				error(
					`${this.name} has received nothing from ${remote} within ${seconds} s. ${advice}${cloud.hint()}`,
					3,
				);
			}
			cloud.wait(0.1);
			events = booted.received(remote, this.player);
		}
		this.taken.set(remote, taken + 1);
		return events[taken];
	}

	/**
	 * Returns every event that the server has sent to this player on a RemoteEvent since the join.
	 *
	 * ```ts
	 * expect(ann.received("BuyPet").size()).to.equal(0);
	 * ```
	 */
	public received(remote: string): Array<Array<unknown>> {
		return this.server.booted.received(remote, this.player);
	}

	/**
	 * Returns the data that `replicate` has sent to this player. The first call after a join waits up to `seconds`
	 * (default: 60) for it. Later calls return immediately, and a change takes a frame to arrive. For a view for
	 * everybody, `replica(name, bob)` returns Bob's.
	 *
	 * ```ts
	 * expect(ann.replica<{ coins: number }>("PlayerData").coins).to.equal(10);
	 * ```
	 */
	public replica<T extends object = Readonly<Record<string, unknown>>>(
		name: string,
		ownerOrSeconds?: Client | number,
		seconds = 60,
	): T {
		const owner = typeIs(ownerOrSeconds, "table") ? ownerOrSeconds : this;
		if (typeIs(ownerOrSeconds, "number")) seconds = ownerOrSeconds;
		if (owner.server !== this.server)
			error(`${owner.name} is not on the server of ${this.name}. Join both to the same server.`, 3);
		if (!typeIs(name, "string"))
			error(`replica got a ${typeOf(name)}. Pass the name of the driver, such as "PlayerData".`, 3);
		const example = 'client:replica("PlayerData", 60), or pass the client whose view you want';
		checkNumber("replica", "seconds", seconds, example);
		if (ownerOrSeconds !== undefined && !typeIs(ownerOrSeconds, "table"))
			warnUnlessNumber("replica", "seconds", ownerOrSeconds, example);
		const { cloud, server, booted, game: dataModel } = this.server;
		const last = cloud.now() + seconds;
		const storage = dataModel.GetService("ReplicatedStorage");
		for (;;) {
			// As on Roblox, the client waits for the server to make the remote.
			const isOffered = storage.FindFirstChild(`Baton_${name}`) !== undefined;
			if (isOffered && !this.replicas.has(name)) {
				const started = cloud.act(() => new ClientReplica(server, booted, this.player, name));
				this.replicas.set(name, started);
			}
			const data = this.replicas.get(name)?.get(owner.player);
			if (data !== undefined) return data as T;
			if (cloud.now() >= last) {
				const reason = isOffered
					? "the profile is not loaded, or the function passed to replicate throws. Check the server's output."
					: "the game has not called replicate for that name. Pass the driver's name, or replicate's option name.";
				error(`${this.name} has no replica "${name}" after ${seconds} s: ${reason}${cloud.hint()}`, 3);
			}
			cloud.wait(0.1);
		}
	}

	/**
	 * Buys a developer product, and returns the game's decision: "PurchaseGranted" or "NotProcessedYet". To simulate
	 * Roblox retrying a purchase, pass the same `purchaseId` again.
	 *
	 * ```ts
	 * expect(ann.buy(1234567, "P1")).to.equal("PurchaseGranted");
	 * ```
	 */
	public buy(productId: number, purchaseId?: string): string {
		const { game: dataModel, cloud } = this.server;
		const purchase = { userId: this.userId, productId, purchaseId: purchaseId ?? cloud.world.random.guid() };
		warnUnlessNumber("buy", "productId", productId, "client:buy(1234567)");
		return this.server.run(() => processReceipt(dataModel, purchase));
	}

	private enter(server: GameServer, joinData?: object): Player {
		if (!server.isRunning())
			error(`The server ${server.server.name} is gone: it has crashed or closed. Join one that is running.`, 0);
		if (!server.clients.includes(this)) server.clients.push(this);
		return server.booted.join(this.userId, this.name, joinData);
	}
}

addColonHints(Client, "client");
