import { Fault, FaultHandle } from "../cloud/faults";
import { WebHandler } from "../cloud/http/web";
import { ServiceName } from "../cloud/latency";
import { StoredKeys } from "../cloud/datastore/stored-keys";
import { defaultSwitches } from "../cloud/switches";
import { World, WorldOptions } from "../cloud/world";
import { GameServer, GameServerOptions, SERVER_OPTIONS } from "./gameServer";
import { FollowingClock, hostOfSpecs, KitHost } from "./host";
import { warnOfUnknownOptions } from "./unknownOptions";

/** Options of a {@link Cloud}. */
export interface CloudOptions {
	/** The same seed gives the same run. Default: 1. */
	readonly seed?: number;
	/** How long Roblox's services take: `live` as in Studio (default), `near` as measured on Roblox's servers, or `fast`. */
	readonly services?: "live" | "near" | "fast";
	/** How Roblox's services behave where that is not known for sure, and their limits. */
	readonly switches?: WorldOptions["switches"];
}

const CLOUD_OPTIONS: Record<keyof CloudOptions, true> = { seed: true, services: true, switches: true };
const FAULT_FIELDS: Record<keyof Fault, true> = {
	service: true,
	op: true,
	store: true,
	exceptStore: true,
	key: true,
	keyPrefix: true,
	server: true,
	durableOnly: true,
	nth: true,
	count: true,
	effect: true,
	seconds: true,
	afterWrites: true,
	times: true,
	message: true,
	lands: true,
	stage: true,
	from: true,
	until: true,
	chance: true,
	decides: true,
};

/**
 * Roblox for a spec: servers that run your game, players who join them, data stores with their real limits, and a clock
 * that does not let you wait.
 *
 * ```ts
 * const cloud = new Cloud();
 * const server = cloud.startServer();
 * const ann = server.join(1);
 * cloud.wait(5);
 * ann.leave();
 * cloud.wait(5);
 * expect(cloud.store("PlayerData").get("Player_1")).to.be.ok();
 * ```
 */
export class Cloud {
	/** The emulated cloud itself, for all that has no call here. */
	public readonly world: World;
	/** All its servers, those too that are gone. */
	public readonly servers = new Array<GameServer>();
	/** @internal */
	public readonly host: KitHost;
	/** @internal */
	public teleportsFailUntil = 0;
	/** @internal */
	public readonly expectedWarnings = new Array<string>();
	private readonly clock: FollowingClock;

	public constructor(options: CloudOptions = {}) {
		const { seed, services = "live", switches } = options;
		this.host = hostOfSpecs();
		// In Luau, `new` stands between the spec and a constructor.
		warnOfUnknownOptions("Cloud", options, CLOUD_OPTIONS, 4);
		warnOfUnknownOptions("switches", switches, defaultSwitches, 4);
		// Games' specs rely on handlers having run when `join` and `leave` return.
		const world = new World({ seed, profile: services, switches: { deferredSignals: false, ...switches } });
		this.world = world;
		const { scheduler } = world;
		this.clock = {
			nextAt: () => scheduler.nextAt(),
			step: () => scheduler.step(),
			passTo: (at) => scheduler.passTo(at),
			now: () => scheduler.now,
			problem: () => world.takeThreadErrors(),
		};
		this.host.follow(this.clock);
	}

	/**
	 * Starts a server with your game on it: its server scripts run.
	 *
	 * ```ts
	 * const server = cloud.startServer();
	 * const older = cloud.startServer({ project: "../live/default.project.json" });
	 * ```
	 */
	public startServer(options: GameServerOptions = {}): GameServer {
		warnOfUnknownOptions("startServer", options, SERVER_OPTIONS);
		return this.act(() => this.boot(options));
	}

	/**
	 * Lets so many seconds pass on all servers. Takes no real time but what your game computes. Throws if a script of the
	 * game has thrown an error meanwhile.
	 *
	 * ```ts
	 * cloud.wait(60);
	 * ```
	 */
	public wait(seconds: number): void {
		this.act(() => {
			// What the spec has set off by changing an instance comes before any time passes.
			this.world.scheduler.settle();
			this.host.wait(seconds);
		});
	}

	/**
	 * Lets time pass until something is true; throws if it is not within `seconds` (default: 60).
	 *
	 * ```ts
	 * cloud.waitUntil(() => server.output.includes("The round begins"));
	 * ```
	 */
	public waitUntil(condition: () => boolean, seconds = 60): void {
		const last = this.now() + seconds;
		while (!condition()) {
			if (this.now() >= last) error(`it has not become true within ${seconds} s${this.hint()}`, 2);
			this.wait(0.1);
		}
	}

	/**
	 * Seconds since this cloud was made.
	 *
	 * ```ts
	 * const began = cloud.now();
	 * ```
	 */
	public now(): number {
		return this.world.now();
	}

	/**
	 * What a data store holds, to look at and to change; no time passes.
	 *
	 * ```ts
	 * cloud.store("PlayerData").set("Player_1", { coins: 5 });
	 * cloud.store("PlayerData").get("Player_1");
	 * cloud.store("PlayerData").keys();
	 * ```
	 */
	public store(name: string, scope?: string): StoredKeys {
		return this.world.store(name, scope);
	}

	/**
	 * What an OrderedDataStore holds: numbers by key.
	 *
	 * ```ts
	 * cloud.orderedStore("Coins").get("1");
	 * ```
	 */
	public orderedStore(name: string, scope = "global"): Map<string, number> {
		return this.world.dataStores.orderedValues(name, scope);
	}

	/**
	 * Answers the game's web requests to URLs that begin so. Without that, nobody is there.
	 *
	 * ```ts
	 * cloud.serve("https://example.com/bans", () => ({ status: 200, body: "[7]" }));
	 * ```
	 */
	public serve(url: string, answer: WebHandler): void {
		this.world.services.web.serve(url, answer);
	}

	/**
	 * For so many seconds, each call of a service fails, on all servers: nothing is stored, or nobody is teleported.
	 *
	 * ```ts
	 * cloud.fail("DataStore", 60);
	 * ```
	 */
	public fail(service: ServiceName | "Teleport", seconds: number): void {
		if (service === "Teleport") this.teleportsFailUntil = this.now() + seconds;
		else this.addFault({ service, effect: "failBefore", until: this.now() + seconds });
	}

	/**
	 * For so many seconds, no message of MessagingService arrives; who sends one is not told.
	 *
	 * ```ts
	 * cloud.loseMessages(60);
	 * ```
	 */
	public loseMessages(seconds: number): void {
		this.addFault({ service: "Messaging", op: "Deliver", effect: "drop", until: this.now() + seconds });
	}

	/**
	 * Lets something else go wrong, with the calls that you describe: answers are lost, writes land late or twice, and more.
	 *
	 * ```ts
	 * // The second write of this key is stored, but the server hears an error.
	 * cloud.addFault({ service: "DataStore", key: "Player_1", durableOnly: true, nth: 2, count: 1, effect: "loseAnswer" });
	 * ```
	 */
	public addFault(fault: Fault): FaultHandle {
		warnOfUnknownOptions("addFault", fault, FAULT_FIELDS);
		return this.world.faults.add(fault);
	}

	/**
	 * Your game will throw an error with this text in it: it does not fail the spec.
	 *
	 * ```ts
	 * cloud.expectError("the shop is closed");
	 * ```
	 */
	public expectError(text: string): void {
		this.world.expectThreadErrors.push(text);
	}

	/**
	 * A server will warn, or wait for a child, with this text: the kit does not report it, and `--strict` passes. For a
	 * warning of Baton, the text can be its code.
	 *
	 * ```ts
	 * cloud.expectWarning("could not save");
	 * cloud.expectWarning("lock_taken");
	 * ```
	 */
	public expectWarning(text: string): void {
		this.expectedWarnings.push(text);
	}

	/**
	 * What the scripts of the game wait for in vain: often why nothing happens.
	 *
	 * @internal
	 */
	public hint(): string {
		const waits = new Set<string>();
		for (const { output } of this.servers) {
			for (const text of output)
				if (text.find("Infinite yield possible", 1, true)[0] !== undefined) waits.add(text);
		}
		return [...waits].map((text) => `\n${text}`).join("");
	}

	/** @internal */
	public boot(options: GameServerOptions, privateServerId?: string): GameServer {
		const server = new GameServer(this, options, privateServerId);
		this.servers.push(server);
		return server;
	}

	/**
	 * Acts from outside the servers; then throws what went wrong on them.
	 *
	 * @internal
	 */
	public act<T>(action: () => T): T {
		this.host.follow(this.clock);
		this.world.enter();
		const value = action();
		this.world.enter();
		this.world.scheduler.settle();
		const problem = this.world.takeThreadErrors();
		if (problem !== "") error(problem, 0);
		return value;
	}
}
