import { ROSTER } from "../chaos/kept";
import { ServiceName } from "../cloud/latency";
import { Server } from "../cloud/server";
import { Client } from "./client";
// eslint-disable-next-line @typescript-eslint/consistent-type-imports -- the public classes name each other
import type { Cloud } from "./cloud";
import { ServerGlobals } from "./globals";
import { BootedGame, Supplied } from "./host";
import { travelFrom } from "./teleports";

/** Options of a new server. */
export interface GameServerOptions {
	/** How it is called in errors. Default: `S1`, `S2`, … */
	readonly name?: string;
	/**
	 * Another Rojo project for it, such as another version or place of the game: a file or its folder, from the folder of the
	 * specs' project. Default: the specs' own.
	 */
	readonly project?: string;
	/** A `.rbxl` or `.rbxlx` to lay the project over, from the same folder. `--place` holds only for the specs' own project. */
	readonly place?: string;
	/** Its `game.PlaceId`, by which teleports find it. Default: 1. */
	readonly placeId?: number;
	/** Whether the game's server scripts run on it. Default: true. */
	readonly scripts?: boolean;
	/** Whether it is a play test in Studio. Default: false. */
	readonly isStudio?: boolean;
	/** Answers of your own for methods of services that the emulated server does not have, or not as you need them. */
	readonly services?: Supplied;
	/** The same for all instances of a class: `{ Player: { AccountAge: 30 } }`. A method gets the instance first. */
	readonly classes?: Supplied;
	/** Globals of your own. A table adds its members to the library of that name: `{ utf8: { graphemes } }`. */
	readonly globals?: Readonly<Record<string, unknown>>;
}

/** @internal */
export const SERVER_OPTIONS: Record<keyof GameServerOptions, true> = {
	name: true,
	project: true,
	place: true,
	placeId: true,
	scripts: true,
	isStudio: true,
	services: true,
	classes: true,
	globals: true,
};

/** A server of your game. Made by {@link Cloud.startServer}. */
export class GameServer {
	/** `game` of this server. No other server has the same instances. */
	public readonly game: DataModel;
	/** The globals of its scripts. A spec's own `game`, `os` and `task` are not this server's, not even inside {@link run}. */
	public readonly globals: ServerGlobals;
	/** Each line that its scripts have printed or warned. */
	public readonly output = new Array<string>();
	/** The emulated server itself, for all that has no call here. */
	public readonly server: Server;
	/** Everybody who has joined it, those too who have left. */
	public readonly clients = new Array<Client>();
	/** @internal */
	public readonly booted: BootedGame;
	/** @internal */
	public readonly options: GameServerOptions;
	/** @internal */
	public readonly privateServerId?: string;

	/** @internal */
	public constructor(
		public readonly cloud: Cloud,
		options: GameServerOptions,
		privateServerId?: string,
	) {
		const { name, project, place, placeId, isStudio, scripts = true, services = {}, classes, globals } = options;
		for (const path of [project ?? "", place ?? ""]) {
			if (!typeIs(path, "string")) error('project and place are paths, such as "lobby.project.json"', 0);
		}
		if (placeId !== undefined && !typeIs(placeId, "number")) error("placeId is a number", 0);
		const opened = (project ?? place) === undefined ? undefined : cloud.host.open(project, place);
		this.options = options;
		this.privateServerId = privateServerId;
		this.server = cloud.world.startServer({ name, isStudio });
		this.booted = cloud.host.boot(this.server, {
			place: opened,
			placeId,
			privateServerId,
			travel: travelFrom(this),
			services,
			classes,
			globals,
			isExpected: (text) => cloud.expectedWarnings.some((part) => text.find(part, 1, true)[0] !== undefined),
			print: (text) => this.output.push(text),
		});
		this.game = this.booted.game;
		this.globals = this.booted.globals!;
		if (scripts) this.booted.start();
	}

	/**
	 * Lets a player in.
	 *
	 * ```ts
	 * const ann = server.join(1, "Ann");
	 * ```
	 */
	public join(userId: number, name = `Player${userId}`): Client {
		return new Client(this, userId, name);
	}

	/**
	 * Closes the server as Roblox does: its players leave, and what the game has bound to the close runs. Yields until it is
	 * gone.
	 *
	 * ```ts
	 * server.close();
	 * expect(cloud.store("PlayerData").get("Player_1")).to.be.ok();
	 * ```
	 */
	public close(): void {
		this.cloud.act(() => this.server.shutdown());
	}

	/**
	 * The server is gone at once: nothing more of it runs, not even `BindToClose`.
	 *
	 * ```ts
	 * server.crash();
	 * server.join(1); // throws: it is gone
	 * ```
	 */
	public crash(): void {
		this.cloud.act(() => this.server.crash());
	}

	/**
	 * The server crashes at a write to data stores: the first one from now on, or the `nth`. That write is stored, but the
	 * server never hears so; with `"before"`, it is not stored.
	 *
	 * ```ts
	 * server.crashAtWrite(3);
	 * ```
	 */
	public crashAtWrite(nth = 1, when: "before" | "after" = "after"): void {
		this.cloud.addFault({
			service: "DataStore",
			server: this.server,
			durableOnly: true,
			nth,
			// Baton's check-ins would shift the count.
			exceptStore: ROSTER,
			effect: when === "before" ? "crashBefore" : "crashAfter",
		});
	}

	/**
	 * Cuts the server off from a service, or from all: each call fails, and no message arrives.
	 *
	 * ```ts
	 * server.cutOff("DataStore");
	 * cloud.wait(60);
	 * server.reconnect();
	 * ```
	 */
	public cutOff(service?: ServiceName): void {
		this.server.partition(service);
	}

	/**
	 * Ends {@link cutOff}.
	 *
	 * ```ts
	 * server.reconnect("DataStore");
	 * ```
	 */
	public reconnect(service?: ServiceName): void {
		this.server.heal(service);
	}

	/**
	 * Whether the server is there.
	 *
	 * ```ts
	 * cloud.waitUntil(() => !server.isRunning());
	 * ```
	 */
	public isRunning(): boolean {
		return this.server.alive;
	}

	/**
	 * Requires a module on this server: the very one that the game's scripts have there. Name its place in `game`, or give the
	 * ModuleScript of the spec.
	 *
	 * ```ts
	 * const { buy } = server.require<typeof import("server/shop")>("ServerScriptService/Game/shop");
	 * server.run(() => buy(ann.player, "sword"));
	 * ```
	 */
	public require<T>(module: string | ModuleScript): T {
		return this.run(() => this.booted.require(module) as T);
	}

	/**
	 * Fires an event of an instance, as Roblox does when something happens in the world.
	 *
	 * ```ts
	 * server.trigger("Workspace/Shop/ProximityPrompt", "Triggered", ann.player);
	 * ```
	 */
	public trigger(instance: string, event: string, ...args: Array<unknown>): void {
		this.cloud.act(() => this.booted.trigger(instance, event, args));
	}

	/**
	 * Runs a function in a thread of this server. Yields until it is done; gives what it returns. The function keeps the
	 * spec's globals: take the server's from {@link globals}.
	 *
	 * ```ts
	 * const coins = server.run(() => coinsOf(ann.player));
	 * const today = server.run(() => server.globals.os.time());
	 * ```
	 */
	public run<T>(body: () => T): T {
		return this.cloud.act(() => this.server.run(body));
	}
}
