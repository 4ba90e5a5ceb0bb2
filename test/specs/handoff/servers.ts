import { DriverOptions } from "../../../src/driver/options";
import { PRESENCE_MAP } from "../../../src/handoff/presence";
import { TAILS_NAME } from "../../../src/wal/generation";
import { RequestMessage, topicOf } from "../../../src/handoff/wire";
import { Profile } from "../../../src/session/profile";
import { FaultHandle } from "../../../kit/cloud/faults";
import { LatencyProfileName } from "../../../kit/cloud/latency";
import { Server } from "../../../kit/cloud/server";
import { simulate } from "../../../kit/cloud/simulate";
import { TraceCall } from "../../../kit/cloud/trace";
import { World } from "../../../kit/cloud/world";
import { must } from "../assertions";
import { Coins, Game, GameOptions, KEY, SETTLE_SECONDS, STORE } from "../game";

export const PROFILES: ReadonlyArray<LatencyProfileName> = ["fast", "near", "live"];

/** The options of {@link withServers}. */
export interface Setting {
	readonly profile?: LatencyProfileName;
	readonly seed?: number;
	/** Seconds by which the servers' wall clocks are ahead, in order. */
	readonly skews?: ReadonlyArray<number>;
	/** Seconds by which a scenario's {@link Servers.midSession} moves the clocks, the second server's the other way. */
	readonly step?: number;
	readonly driver?: Partial<DriverOptions<Coins>>;
	/** Driver options that apply only to the first server. */
	readonly firstDriver?: Partial<DriverOptions<Coins>>;
}

/** Three servers that have sent heartbeats for a while, and one user's record. */
export class Servers {
	public readonly s1: Game;
	public readonly s2: Game;
	public readonly s3: Game;
	public readonly all: ReadonlyArray<Game>;

	public constructor(
		public readonly world: World,
		private readonly setting: Setting,
	) {
		const { skews, driver, firstDriver } = setting;
		const optionsOf = (place: number): GameOptions => ({
			server: { skew: skews?.[place] },
			driver: { ...driver, ...(place === 0 ? firstDriver : {}) },
		});
		this.all = [0, 1, 2].map((place) => new Game(world, optionsOf(place)).attach());
		[this.s1, this.s2, this.s3] = this.all;
		world.wait(SETTLE_SECONDS);
	}

	/** Makes the wall clocks jump, if the setting has a `step`. Scenarios call it in the middle of a session. */
	public midSession(): void {
		const { step } = this.setting;
		if (step === undefined) return;
		this.all.forEach(({ server }, place) => {
			if (server.alive) server.stepClock(place % 2 === 0 ? step : -step);
		});
	}

	/** Joins the user, saves `saved` coins, and then adds `unsaved` more. */
	public settle(
		host: Game,
		saved: number,
		unsaved = 0,
	): { readonly player: Player; readonly profile: Profile<Coins> } {
		const arrival = host.join();
		host.set(arrival.profile, saved);
		host.save(arrival.profile).unwrap();
		if (unsaved !== 0) host.set(arrival.profile, saved + unsaved);
		return arrival;
	}

	/** Joins the user on `host`, saves `coins`, and makes the user leave. */
	public visit(host: Game, coins: number): void {
		this.end(host, this.settle(host, coins).player, coins);
	}

	/**
	 * Drops a server's incoming messages and its release requests in MemoryStore, until the returned function is
	 * called.
	 */
	public deafen(host: Game): () => void {
		const store = topicOf(host.server.jobId);
		const fault = this.world.faults.add({ service: "Messaging", op: "Deliver", store, effect: "drop" });
		const box = withoutRequestBox(host);
		return () => [fault, box].forEach((each) => each.remove());
	}

	/** Sends a request as `from` would, naming `token`. */
	public request(from: Game, to: Game, token: string | undefined, driver = STORE): void {
		const message: RequestMessage = { T: "Q", D: driver, K: KEY, R: from.server.jobId, L: token };
		from.run(() => from.server.platform.messaging.PublishAsync(topicOf(to.server.jobId), message));
	}

	/** Returns how many messages from others have arrived at a server since. */
	public heard({ server }: Game, since = 0): number {
		return this.world.trace.count({ service: "Messaging", op: "Deliver", server, outcome: "ok", since });
	}

	/** Counts the writes that changed the key, by one server or by all. */
	public writes(since: number, host?: Game): number {
		return this.world.trace.durableWrites({ key: KEY, server: host?.server, since });
	}

	/** Returns how many locks the servers have warned of taking from another. */
	public takings(): number {
		return this.all.reduce((count, host) => count + host.warned("took the lock"), 0);
	}

	/** Makes the user leave, and asserts that the record is then unlocked and has `coins`. */
	public end(host: Game, player: Player, coins: number): void {
		host.server.leave(player);
		host.waitUntilFree();
		must(host.coins() === coins, `stored are ${host.coins()} coins, not ${coins}`);
	}
}

/** Runs `body` with three servers that have sent heartbeats for a while. */
export function withServers(setting: Setting, body: (servers: Servers, world: World) => void): World {
	return simulate({ profile: setting.profile, seed: setting.seed }, (world) =>
		body(new Servers(world, setting), world),
	);
}

/** Starts two servers, and lets them send heartbeats for a while. */
export function settledPair(world: World): [Game, Game] {
	const pair: [Game, Game] = [new Game(world).attach(), new Game(world).attach()];
	world.wait(SETTLE_SECONDS);
	return pair;
}

/** Returns the heartbeats of a server that got a response. */
export function beatsOf({ world, name }: Server): Array<TraceCall> {
	return world.trace.select({ service: "MemoryStore", op: "SetAsync", server: name, outcome: "ok" });
}

/** Yields until a server's next heartbeat gets its response, and returns when it was sent. */
export function awaitBeat(server: Server): number {
	const before = beatsOf(server).size();
	server.world.waitUntil(() => beatsOf(server).size() > before, 20);
	const beats = beatsOf(server);
	return beats[beats.size() - 1].at;
}

/** Returns when a server's last heartbeat was applied, with or without a response. */
export function lastBeat({ world, name }: Server): number {
	const beats = world.trace.select({ op: "SetAsync", store: PRESENCE_MAP, server: name });
	return beats.reduce((last, { appliedAt }) => math.max(last, appliedAt ?? 0), 0);
}

/** Makes a server's log writes fail, so that it cannot release a lock through the log. */
export function withoutTails({ world, server }: Game): FaultHandle {
	return world.faults.add({ service: "MemoryStore", store: TAILS_NAME, server, effect: "failBefore" });
}

/** Deletes a server's write-ahead log, as if it had never written one. */
export function loseTails({ world, jobId }: Server): void {
	world.services.memory.memory.remove(TAILS_NAME, jobId);
}

/** Deletes the heartbeats of all servers at once. */
export function loseMap(world: World): void {
	world.services.memory.memory.flush();
}

/** Keeps a server from reading the release requests that others leave for it in MemoryStore. */
export function withoutRequestBox({ world, server }: Game): FaultHandle {
	return world.faults.add({
		service: "MemoryStore",
		store: "CKRequests",
		key: server.jobId,
		server,
		effect: "failBefore",
	});
}
