import { topicOf } from "../../src/handoff/wire";
import { PRESENCE_MAP } from "../../src/handoff/presence";
import { TAILS_NAME } from "../../src/wal/generation";
import { unpackStored } from "../../kit/cloud/datastore/json-copy";
import { encodeJson } from "../../kit/cloud/json";
import { TraceCall, TraceEvent } from "../../kit/cloud/trace";
import { World } from "../../kit/cloud/world";
import { HEARTBEAT } from "../../src/util/timing";

/** What a key of a data store came to hold, at a virtual second. */
export interface StoredChange {
	readonly at: number;
	readonly store: string;
	readonly key: string;
	/** Not there where the key was removed. */
	readonly value?: unknown;
}

/** What a server came to keep for the case that it crashes, at a virtual second. */
export interface TailsChange {
	readonly at: number;
	/** Its JobId. */
	readonly server: string;
	/** In the data store, not in MemoryStore. */
	readonly isSpill?: boolean;
	/** The entry or the spill as JSON. */
	readonly text: string;
}

/** A server of the recorded world. */
export interface RecordedServer {
	readonly name: string;
	readonly jobId: string;
	readonly startedAt: number;
	/** The topic of requests and replies to it. */
	readonly topic: string;
}

/** What crossed a world, and what its data stores held after each change. Times are virtual seconds. */
export interface Recorded {
	readonly servers: ReadonlyArray<RecordedServer>;
	readonly calls: ReadonlyArray<TraceCall>;
	readonly events: ReadonlyArray<TraceEvent>;
	readonly changes: ReadonlyArray<StoredChange>;
	/** The MemoryStore map of beats, and how long one counts. */
	readonly presence: { readonly map: string; readonly ttlSeconds: number };
	/** The MemoryStore map of what is not saved yet, and what it held after each change. */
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

	/** What was recorded so far. */
	public recorded(): Recorded {
		const { servers, trace } = this.world;
		return {
			servers: servers.map(({ name, jobId, startedAt }) => ({ name, jobId, startedAt, topic: topicOf(jobId) })),
			calls: trace.calls,
			events: trace.events,
			changes: this.changes,
			presence: { map: PRESENCE_MAP, ttlSeconds: HEARTBEAT.lifetime },
			tails: { map: TAILS_NAME, changes: this.tails },
			endsAt: this.world.now(),
		};
	}
}
