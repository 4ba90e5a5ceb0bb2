import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { err, ok, Result } from "../result";
import { errorText } from "../util/errorText";
import { runAll } from "../util/threads/parallel";
import { HEARTBEAT } from "../util/timing";
import { MemoryDriver, MemorySet } from "./memoryDriver";

/** The MemoryStore map for heartbeats. A `MemoryDriver` implements it. */
export type PresenceStore = Pick<MemoryDriver<number>, "get" | "set" | "remove"> & {
	update?(
		key: string,
		transform: (value: number | undefined) => number | undefined,
		ttlSeconds?: number,
	): Result<number | undefined>;
};

/** The number of a server's last heartbeat. `none` means that it has expired. */
type BeatRead = number | "none" | "failed";

function readFrom(map: PresenceStore, jobId: string): BeatRead {
	const found = map.get(jobId);
	if (found.status === "found") return found.value;
	return found.status === "empty" ? "none" : "failed";
}

/** Returns a value that is equal for two objects that are known to use the same map. */
function identityOf(map: PresenceStore): unknown {
	return getmetatable(map) === MemoryDriver ? (map as MemoryDriver<number>).name : map;
}

/**
 * The maps that hold this server's heartbeat. There are several only if a driver uses another `Handoff` than its own,
 * and their maps differ. On other servers, that driver may use either map alone.
 *
 * Invariant (rule 3.6): a heartbeat succeeds only in all maps, and another server's is missing only if no map has it.
 */
export class PresenceMaps {
	public all: ReadonlyArray<PresenceStore>;
	/** The added maps in which no heartbeat has succeeded yet. */
	private readonly unwritten = new Set<PresenceStore>();

	public constructor(
		private readonly platform: Platform,
		private readonly jobId: string,
		public readonly own: PresenceStore,
	) {
		this.all = [own];
	}

	/** Returns false if the map is already in use. Does not yield. */
	public add(map: PresenceStore): boolean {
		if (this.all.some((other) => identityOf(other) === identityOf(map))) return false;
		this.all = [...this.all, map];
		this.unwritten.add(map);
		return true;
	}

	/** Returns true until every added map has had a heartbeat. Does not yield. */
	public hasUnwritten(): boolean {
		return !this.unwritten.isEmpty();
	}

	/** Writes this server's heartbeat to all maps in parallel, and returns the worst result. Yields. */
	public write(number: number): Result<MemorySet> {
		if (this.all.size() === 1) return this.writeTo(this.own, number);
		const results = new Array<Result<MemorySet>>();
		runAll(
			this.platform,
			this.all.map((map) => () => results.push(this.writeTo(map, number))),
		);
		const find = (value: MemorySet) => results.find((result) => result.success && result.value === value);
		return results.find(({ success }) => !success) ?? find("created") ?? find("unsure") ?? results[0];
	}

	/** Reads a server's heartbeat. Yields. */
	public read(jobId: string): BeatRead {
		if (jobId === this.jobId) return this.readOwn();
		let hasFailed = false;
		for (const map of this.all) {
			const beat = readFrom(map, jobId);
			if (typeIs(beat, "number")) return beat;
			hasFailed ||= beat === "failed";
		}
		return hasFailed ? "failed" : "none";
	}

	/** Returns this server's oldest heartbeat, since that read must reveal any map that is outdated or was lost. */
	private readOwn(): BeatRead {
		let oldest = math.huge;
		for (const map of this.all) {
			const beat = this.unwritten.has(map) ? "failed" : readFrom(map, this.jobId);
			if (!typeIs(beat, "number")) return beat;
			oldest = math.min(oldest, beat);
		}
		return oldest;
	}

	private writeTo(map: PresenceStore, number: number): Result<MemorySet> {
		const [isOk, result] = pcall(() => map.set(this.jobId, number, HEARTBEAT.lifetime));
		if (!isOk) return err(new BatonError("roblox", errorText(result)));
		// The first write to an added map creates the key, which must not be taken for a loss of MemoryStore's data.
		return result.success && this.unwritten.delete(map) ? ok("unsure") : result;
	}
}
