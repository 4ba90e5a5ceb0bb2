import { topicOf } from "../../src/handoff/wire";
import { PRESENCE_MAP } from "../../src/handoff/presence";
import { TAILS_NAME } from "../../src/wal/generation";
import { unpackStored } from "../../kit/cloud/datastore/json-copy";
import { encodeJson } from "../../kit/cloud/json";
import { TraceCall, TraceEvent } from "../../kit/cloud/trace";
import { World } from "../../kit/cloud/world";
import { HEARTBEAT } from "../../src/util/timing";

/** A new value of a DataStore key, and the virtual second of that write. */
export interface StoredChange {
	readonly at: number;
	readonly store: string;
	readonly key: string;
	/** The key's value, or undefined if it was removed. */
	readonly value?: unknown;
}

/** A new value of a server's write-ahead log, and the virtual second of that write. */
export interface TailsChange {
	readonly at: number;
	/** The JobId of the log's server. */
	readonly server: string;
	/** True if the log was written to a DataStore instead of MemoryStore. */
	readonly isSpill?: boolean;
	/** The stored log as JSON. */
	readonly text: string;
}

/** A server of the recorded world. */
export interface RecordedServer {
	readonly name: string;
	readonly jobId: string;
	readonly startedAt: number;
	/** The MessagingService topic on which this server receives requests and replies. */
	readonly topic: string;
}

/** A world's service calls, and what its DataStores held after each change. Times are virtual seconds. */
export interface Recorded {
	readonly servers: ReadonlyArray<RecordedServer>;
	readonly calls: ReadonlyArray<TraceCall>;
	readonly events: ReadonlyArray<TraceEvent>;
	readonly changes: ReadonlyArray<StoredChange>;
	/** The MemoryStore map of heartbeats, and their lifetime. */
	readonly presence: { readonly map: string; readonly ttlSeconds: number };
	/** The MemoryStore map of write-ahead logs, and what it held after each change. */
	readonly tails: { readonly map: string; readonly changes: ReadonlyArray<TailsChange> };
	readonly endsAt: number;
}

/** Records a world from before its start. */
export class Recorder {
	private readonly changes = new Array<StoredChange>();
	private readonly tails = new Array<TailsChange>();

	public constructor(private readonly world: World) {
		world.dataStores.onStored = (shelf, key, version) => {
			this.followTrace();
			const value = version.deleted ? undefined : unpackStored(version.packed);
			const at = world.now();
			if (shelf.name !== TAILS_NAME) this.changes.push({ at, store: shelf.name, key, value });
			else this.tails.push({ at, server: key, isSpill: true, text: encodeJson(value ?? {}) });
		};
		world.services.memory.memory.onStored = (map, key, text) => {
			this.followTrace();
			if (map === TAILS_NAME) this.tails.push({ at: world.now(), server: key, text });
		};
	}

	/** Drops what is older than the trace: a case may forget its earlier servers. */
	private followTrace(): void {
		const start = this.world.trace.events[0]?.at ?? 0;
		if ((this.changes[0]?.at ?? start) < start) this.changes.clear();
		if ((this.tails[0]?.at ?? start) < start) this.tails.clear();
	}

	/** Returns what was recorded so far, with times that count from the virtual second `zero`. */
	public recorded(zero: number): Recorded {
		const { servers, trace } = this.world;
		const moved = <T extends { readonly at: number }>(each: T): T => ({ ...each, at: each.at - zero });
		const since = (at?: number): number | undefined => (at === undefined ? undefined : at - zero);
		return {
			servers: servers.map(({ name, jobId, startedAt }) => {
				return { name, jobId, startedAt: startedAt - zero, topic: topicOf(jobId) };
			}),
			calls: trace.calls.map((call) => {
				return { ...moved(call), appliedAt: since(call.appliedAt), answeredAt: since(call.answeredAt) };
			}),
			events: trace.events.map(moved),
			changes: this.changes.map(moved),
			presence: { map: PRESENCE_MAP, ttlSeconds: HEARTBEAT.lifetime },
			tails: { map: TAILS_NAME, changes: this.tails.map(moved) },
			endsAt: this.world.now() - zero,
		};
	}
}
