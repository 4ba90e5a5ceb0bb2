import { unpackStored } from "../../../kit/cloud/datastore/json-copy";
import { decodeJson } from "../../../kit/cloud/json";
import { World } from "../../../kit/cloud/world";
import { namesToken, StoredTail } from "../../../src/record/tail";
import { StoredLock } from "../../../src/record/types";
import { landingNow } from "../common/heartbeats";
import { headOf, Place, StoredTails, TAILS } from "../common/tailLog";
import { keyOf } from "./api";

/** The last write of a server to one of its two logs. */
interface LogWrite {
	/** The number of the generation that it holds. */
	readonly rank: number;
	readonly tails: StoredTails["T"];
}

/** What a server's log holds for one of its locks. */
export interface Logged {
	/** Each tag that the logged changes add, with the time at which it was first logged. */
	readonly tags: ReadonlyMap<string, number>;
	readonly place: Place;
}

/** Adds the tags that a patch names to `tags`. No other field of the data has a digit in its name. */
function addTags(patch: unknown, tags: Set<string>): Set<string> {
	if (!typeIs(patch, "table")) return tags;
	for (const [name, inner] of patch as Map<unknown, unknown>) {
		if (typeIs(name, "string") && typeIs(inner, "number") && name.find("^%l+%d+")[0] !== undefined) tags.add(name);
		else addTags(inner, tags);
	}
	return tags;
}

function tailOf({ tails }: LogWrite, key: string): StoredTail | undefined {
	return [...tails].mapFiltered(([, ofDriver]) => ofDriver.get(key))[0];
}

/**
 * Remembers what each server has written to its own write-ahead log, whatever becomes of that log later. It reads the
 * patches without Baton's code, so that a fault in recovery cannot hide itself. It ignores redo records.
 */
export class Logs {
	private readonly writes = new Map<string, Partial<Record<Place, LogWrite>>>();
	/** By JobId, key and tag. */
	private readonly firstLoggedAt = new Map<string, number>();

	public constructor(private readonly world: World) {
		const { dataStores } = world;
		const { memory } = world.services.memory;
		const { onStored } = dataStores;
		dataStores.onStored = (shelf, jobId, version) => {
			if (shelf.name === TAILS && !version.deleted)
				this.written(jobId, "spill", unpackStored(version.packed) as StoredTails);
			onStored?.(shelf, jobId, version);
		};
		memory.onStored = (map, jobId, text) => {
			if (map === TAILS && headOf(text).X === undefined)
				this.written(jobId, "primary", decodeJson(text) as StoredTails);
		};
	}

	/** Returns what the holder of a user's lock has logged under it, if anything. */
	public of(user: number, lock: StoredLock | undefined): Logged | undefined {
		const { primary, spill } = (lock !== undefined ? this.writes.get(lock.JobId) : undefined) ?? {};
		if (primary === undefined && spill === undefined) return undefined;
		const key = keyOf(user);
		// Rule T5.7: the higher generation counts alone, unless the primary log releases the lock.
		const isPrimary =
			primary !== undefined && (primary.rank >= (spill?.rank ?? 0) || tailOf(primary, key)?.R === true);
		const write = isPrimary ? primary : spill!;
		const tail = tailOf(write, key);
		if (!namesToken(tail, lock!.Token)) return undefined;
		const timed = (tag: string) => [tag, this.firstLoggedAt.get(`${lock!.JobId} ${key} ${tag}`)!] as const;
		const tags = new Map([...addTags(tail!.P, new Set())].map(timed));
		return { tags, place: isPrimary ? "primary" : "spill" };
	}

	private written(jobId: string, place: Place, { G, A, T }: StoredTails): void {
		const { world } = this;
		const owner = world.servers.find((server) => server.jobId === jobId);
		if (landingNow(world, jobId, owner?.name) === undefined) return;
		const at = world.now();
		this.writes.set(jobId, { ...this.writes.get(jobId), [place]: { rank: A ?? G, tails: T } });
		for (const [, ofDriver] of T)
			for (const [key, { P }] of ofDriver)
				for (const tag of addTags(P, new Set())) {
					const name = `${jobId} ${key} ${tag}`;
					this.firstLoggedAt.set(name, this.firstLoggedAt.get(name) ?? at);
				}
	}
}
