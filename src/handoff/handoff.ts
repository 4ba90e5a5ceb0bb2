import { Platform } from "../platform/platform";
import { perPlatform } from "../util/perPlatform";
import { JobPriority, SchedulerLike } from "../util/scheduler";
import { HEARTBEAT } from "../util/timing";
import {
	ReleasedLifeWatch,
	ReleasedPeers,
	ReleasedPresence,
	ReleasedRequestBox,
	ReleasedSweep,
	ReleasedTails,
} from "./deprecated";
import { HandoffDriver } from "./drivers";
import { PresenceReading } from "./presence";
import { HandoffOptions, ServerParts } from "./serverParts";

const sharedHandoffs = perPlatform(() => new Map<string, Handoff>());

/**
 * Asks other servers for the records of players, answers such requests, and shows that this server runs. A server has one
 * for all its drivers. Messages are hints: what they cause is decided by the record alone.
 */
export class Handoff {
	/** Seconds between two beats of presence. */
	public static readonly beatSeconds = HEARTBEAT.period;
	/** Seconds after which a beat expires. */
	public static readonly presenceTtlSeconds = HEARTBEAT.lifetime;

	/** The one handoff of a server that attached drivers use. Does not yield. */
	public static shared(platform: Platform, jobId: string): Handoff {
		const handoffs = sharedHandoffs(platform);
		let handoff = handoffs.get(jobId);
		if (handoff === undefined) {
			handoff = new Handoff(platform, { jobId });
			handoffs.set(jobId, handoff);
		}
		return handoff;
	}

	/** This server, as others name it. */
	public readonly jobId: string;
	/** @deprecated Use {@link isAlive}, {@link flag} and {@link reachesMemory}. */
	public readonly presence: ReleasedPresence;
	/** @deprecated Use `health()` to monitor the write-ahead log. */
	public readonly tails: ReleasedTails;
	/** @deprecated Use `driver.peek` to read a profile with its unsaved changes. */
	public readonly peers: ReleasedPeers;
	/** @deprecated Attached drivers sweep automatically. */
	public readonly sweep: ReleasedSweep;
	/** @deprecated Use {@link request}. */
	public readonly requestBox: ReleasedRequestBox;
	/** @deprecated Attached drivers sweep automatically. */
	public readonly finishers: ReleasedSweep["finishers"];
	/** Whether the first beat is under way. */
	public isStarting = false;
	private readonly parts: ServerParts;

	public constructor(platform: Platform, options: HandoffOptions) {
		const parts = new ServerParts(platform, options);
		this.parts = parts;
		this.jobId = options.jobId;
		this.presence = parts.presence;
		this.tails = parts.tails;
		this.peers = parts.peers;
		this.sweep = parts.sweep;
		this.requestBox = parts.requests.box;
		this.finishers = parts.sweep.finishers;
		parts.heartbeat.onStarting = (isStarting) => (this.isStarting = isStarting);
	}

	/**
	 * Routes messages for `driver.name` to that driver; subscribes at first use, in the background: a subscription that
	 * fails or hangs warns, and joins poll instead. Does not yield.
	 */
	public register(driver: HandoffDriver): void {
		this.parts.drivers.add(driver);
		this.parts.requests.listen();
	}

	/** Beats presence now and every 3 s on `scheduler`, without jitter. Does not yield; calling it again does nothing. */
	public start(scheduler: SchedulerLike, priority: JobPriority = "Background"): void {
		this.parts.heartbeat.start(scheduler, priority);
	}

	/** Yields until the first beat has ended, `seconds` at most, so that a server's first locks can say that it beats. */
	public awaitFirstBeat(seconds: number): void {
		this.parts.heartbeat.awaitFirst(seconds);
	}

	/** Writes one beat, and right after it what is not saved yet. Yields. Warns of the first failure in a row. */
	public beat(): void {
		this.parts.heartbeat.beat();
	}

	/**
	 * Whether a server beats: true for a beat within 10 s, always for this one, and for everyone in the 30 s after the map
	 * of beats was seen to be lost; false when a read found none; undefined when the read failed. One read proves nothing.
	 * Yields.
	 */
	public isAlive(jobId: string): boolean | undefined {
		return this.parts.lives.isAlive(jobId);
	}

	/** @deprecated Use {@link isAlive}. One read towards a proof that a server has stopped. Yields. */
	public read(jobId: string): PresenceReading {
		return this.parts.lives.read(jobId);
	}

	/** @deprecated Changes whenever earlier answers `stopped` of {@link read} cease to count. */
	public epoch(): number {
		return this.presence.epoch;
	}

	/** @deprecated Seconds between two answers `stopped` of {@link read} that prove a stop. */
	public silenceSeconds(): number {
		return this.presence.silenceSeconds();
	}

	/** @deprecated Use {@link isAlive}. */
	public lifeOf(jobId: string): ReleasedLifeWatch {
		return this.parts.lives.watchOf(jobId);
	}

	/** Whether MemoryStore has answered this server's last beat and its last tails. Does not yield. */
	public reachesMemory(): boolean {
		return !this.presence.isFailing && !this.tails.isFailing();
	}

	/** What a lock that is written now may say about this server. Does not yield. */
	public flag(): boolean {
		return this.presence.flag();
	}

	/**
	 * Asks `holder` to release `key`; `token` is that of the lock seen. `isForNobody`: the key's player has not joined this
	 * server. Yields until that is sent or has failed.
	 */
	public request(driverName: string, key: string, holder: string, token?: string, isForNobody = false): void {
		this.parts.requests.request(driverName, key, holder, token, isForNobody);
	}

	/** @deprecated Use {@link request}. Sends the request without the store's scope, as servers of 0.1 expect. Yields. */
	public requestUnscoped(driverName: string, key: string, holder: string, token: string, isForNobody = false): void {
		this.parts.requests.requestUnscoped(driverName, key, holder, token, isForNobody);
	}

	/**
	 * Tells `holder` that the record of `key` has new messages. `token` is that of the lock seen. With `isAwaited` it saves
	 * them at once, and replies. Otherwise a lost hint is repeated. Yields until it is sent or has failed.
	 */
	public hint(driverName: string, key: string, holder: string, token: string, isAwaited: boolean): void {
		this.parts.requests.hint(driverName, key, holder, token, isAwaited);
	}

	/**
	 * Tells `requester` that `key` is free. `isMarked`: this server's entry of tails gives it up. Yields until the
	 * message is sent or has failed. If it is lost, the requester finds out at its next try.
	 */
	public reply(driverName: string, key: string, requester: string, isMarked = false): void {
		this.parts.requests.reply(driverName, key, requester, isMarked);
	}

	/**
	 * Stops the beat, disconnects the subscription, has every lock withdraw its presence and forgets the drivers. Does not
	 * yield.
	 */
	public destroy(): void {
		this.parts.destroy();
	}

	/**
	 * The last act of a server's shutdown: stops the beat and, where `nothingCanLand`, removes the presence key and the
	 * tails. Otherwise they stay, as after a crash. Yields.
	 */
	public close(nothingCanLand: boolean): void {
		this.parts.close(nothingCanLand);
	}
}

/** Returns the internal objects behind a `Handoff`. The package does not export this function. Does not yield. */
export function internalsOf(handoff: Handoff): ServerParts {
	return handoff["parts"];
}
