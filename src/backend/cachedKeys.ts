import { Platform } from "../platform/platform";
import { perPlatform } from "../util/perPlatform";
import { DEFAULT_SCOPE } from "./limits";

/** How long Roblox keeps a server's copy of a key after a call, in seconds ("Caching" of data stores). */
const CACHE_SECONDS = 4;
/** A call that ends sooner has not left the server: the quickest measured read took twice as long. */
const LOCAL_SECONDS = 0.01;

/** This server's recent calls of one key. */
interface Calls {
	open: number;
	/** How many have begun. */
	count: number;
	/** When the last one ended, on the platform's clock. */
	endedAt: number;
}

/**
 * Knows which keys of one data store Roblox may have cached on this server. `UpdateAsync` starts from that copy, and if its
 * transform cancels, nobody checks it.
 */
export class CachedKeys {
	private readonly keys = new Map<string, Calls>();
	private tidiedAt = -math.huge;

	public constructor(private readonly clock: () => number) {}

	/**
	 * Call this before each request for a key, and the function that it returns after the request, also a failed one. That
	 * tells whether the request may have met a cached copy. Neither yields.
	 */
	public begin(key: string): () => boolean {
		const began = this.clock();
		this.tidy(began);
		const calls = this.keys.get(key) ?? { open: 0, count: 0, endedAt: -math.huge };
		this.keys.set(key, calls);
		const followsAnother = calls.open > 0 || began - calls.endedAt <= CACHE_SECONDS;
		calls.open += 1;
		calls.count += 1;
		const { count } = calls;
		return () => {
			calls.open -= 1;
			calls.endedAt = this.clock();
			// The game's own calls fill the cache too, and only the time of the answer gives them away.
			return followsAnother || calls.count > count || calls.endedAt - began < LOCAL_SECONDS;
		};
	}

	/** Makes a request for a key, which may yield and throw. */
	public during<R>(key: string, request: () => R): R {
		const ended = this.begin(key);
		const [fine, answer] = pcall(request);
		ended();
		return fine ? answer : error(answer, 0);
	}

	private tidy(now: number): void {
		if (now - this.tidiedAt <= CACHE_SECONDS) return;
		this.tidiedAt = now;
		for (const [key, { open, endedAt }] of this.keys) {
			if (open === 0 && now - endedAt > CACHE_SECONDS) this.keys.delete(key);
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
