import { KeyInfo, Platform } from "../platform/platform";
import { perPlatform } from "../util/perPlatform";
import { DEFAULT_SCOPE } from "./limits";

/** How long Roblox keeps a server's copy of a key after a call, in seconds ("Caching" of data stores). */
const CACHE_SECONDS = 4;
/** A faster call was served from the cache: the fastest measured network read took twice as long. */
const LOCAL_SECONDS = 0.01;
/** Seconds for which a key is remembered after its last call: longer than a session goes without a write. */
const KEPT_SECONDS = 900;

/** What this server knows of one key. */
interface Known {
	/** The number of requests in flight. `count` is the number ever started. */
	open: number;
	count: number;
	/** When the last request ended, on the platform's clock. */
	endedAt: number;
	/** `UpdatedTime` of the newest version that the server has seen. */
	newest: number;
	/** The id of the newest version. Undefined if two versions share that millisecond, since their order is unknown. */
	version?: string;
	/** True if this server has seen a version since it last found the key missing. */
	exists?: boolean;
	/** The last version that a read has shown to be replaced. */
	outdated?: string;
}

/**
 * Ends a request, given the version that it read or wrote. Returns true if the response may be a stale cached value.
 * `busySeconds` is the time spent in a transform, which does not count as latency.
 */
export type EndRequest = (version?: KeyInfo, busySeconds?: number) => boolean;

/**
 * Tracks which keys of a DataStore Roblox may have cached on this server. `UpdateAsync` starts from the cached value,
 * and never checks it against the stored one if the transform cancels.
 */
export class CachedKeys {
	private readonly keys = new Map<string, Known>();
	private tidiedAt = -math.huge;

	public constructor(private readonly clock: () => number) {}

	/** Call this before each request, and the returned function afterwards, even on failure. Neither yields. */
	public begin(key: string): EndRequest {
		const began = this.clock();
		this.tidy(began);
		const known: Known = this.keys.get(key) ?? { open: 0, count: 0, endedAt: -math.huge, newest: 0 };
		this.keys.set(key, known);
		const followsAnother = known.open > 0 || began - known.endedAt <= CACHE_SECONDS;
		known.open += 1;
		known.count += 1;
		const { count } = known;
		return (version, busySeconds = 0) => {
			const time = version?.UpdatedTime ?? known.newest;
			if (time > known.newest) known.version = version!.Version;
			else if (time === known.newest && version !== undefined && version.Version !== known.version)
				known.version = undefined;
			const isOlder = version !== undefined ? version.Version !== known.version : known.exists === true;
			if (version !== undefined) known.exists = true;
			known.open -= 1;
			known.endedAt = this.clock();
			known.newest = math.max(known.newest, time);
			if (followsAnother || known.count > count) return true;
			// Other scripts' requests fill the cache too. Only a very fast or outdated response reveals that.
			return known.endedAt - began - busySeconds < LOCAL_SECONDS || isOlder;
		};
	}

	/** Records that `version` is stale, because an uncached read has found a different one. */
	public noteOutdated(key: string, version: string | undefined): void {
		this.keys.get(key)!.outdated = version;
	}

	/** The key was just removed, or a read without the cache has found nothing. */
	public noteMissing(key: string): void {
		this.keys.get(key)!.exists = false;
	}

	public isOutdated(key: string, { Version }: KeyInfo): boolean {
		return this.keys.get(key)?.outdated === Version;
	}

	private tidy(now: number): void {
		if (now - this.tidiedAt <= KEPT_SECONDS) return;
		this.tidiedAt = now;
		for (const [key, { open, endedAt }] of this.keys) {
			if (open === 0 && now - endedAt > KEPT_SECONDS) this.keys.delete(key);
		}
	}
}

const storesOf = perPlatform(() => new Map<string, CachedKeys>());

/** The cached keys of a data store on a server. All users of that store share them, as they share Roblox's cache. */
export function cachedKeysOf(platform: Platform, name: string, scope = DEFAULT_SCOPE): CachedKeys {
	const id = `${name}\n${scope}`;
	const keys = storesOf(platform).get(id) ?? new CachedKeys(platform.clock);
	storesOf(platform).set(id, keys);
	return keys;
}
