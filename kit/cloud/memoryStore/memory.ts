import { decodeJson } from "../json";

/** What a sorted map is sorted by. */
export type SortKey = string | number;

interface Entry {
	/** The value as JSON, so that every read returns a copy. */
	readonly text: string;
	readonly expiresAt: number;
	/** The previous value, for stale reads. */
	readonly before: string | undefined;
	readonly writtenAt: number;
	readonly sortKey?: SortKey;
}

/** Bytes that an entry takes. */
function bytesOf(key: string, text: string, sortKey: SortKey | undefined): number {
	return key.size() + text.size() + (sortKey === undefined ? 0 : tostring(sortKey).size());
}

/** The contents of an experience's maps. Each change is atomic and immediately visible to all servers. */
export class Memory {
	/** Called for every stored value. */
	public onStored?: (map: string, key: string, text: string) => void;
	private maps = new Map<string, Map<string, Entry>>();
	private bytes = 0;

	public constructor(private readonly now: () => number) {}

	/** The JSON text stored under a key that has not expired. */
	public read(map: string, key: string): string | undefined {
		return this.entryOf(map, key)?.text;
	}

	/** Like `read`, but as of `seconds` ago. Only one previous value is kept. */
	public readBehind(map: string, key: string, seconds: number): string | undefined {
		const entry = this.entryOf(map, key);
		if (entry === undefined) return undefined;
		return entry.writtenAt > this.now() - seconds ? entry.before : entry.text;
	}

	/** The sort key of an entry of a sorted map. */
	public sortKeyOf(map: string, key: string): SortKey | undefined {
		return this.entryOf(map, key)?.sortKey;
	}

	/** Stores a text for `seconds`; true when it replaced one. */
	public write(map: string, key: string, text: string, seconds: number, sortKey?: SortKey): boolean {
		const entries = this.maps.get(map) ?? new Map<string, Entry>();
		this.maps.set(map, entries);
		const before = this.entryOf(map, key)?.text;
		this.forget(map, key);
		const now = this.now();
		entries.set(key, { text, expiresAt: now + seconds, before, writtenAt: now, sortKey });
		this.bytes += bytesOf(key, text, sortKey);
		this.onStored?.(map, key, text);
		return before !== undefined;
	}

	/** Removes a key, for `RemoveAsync` or to simulate an eviction. Returns true if it existed. */
	public remove(map: string, key: string): boolean {
		const there = this.entryOf(map, key) !== undefined;
		this.forget(map, key);
		return there;
	}

	/** Whether a key was written less than 2 s ago to live for a second at most: Roblox has failed updates of such keys. */
	public isShortLived(map: string, key: string): boolean {
		const entry = this.maps.get(map)?.get(key);
		if (entry === undefined) return false;
		return this.now() - entry.writtenAt < 2 && entry.expiresAt - entry.writtenAt <= 1;
	}

	/** Deletes all entries, to simulate data loss. */
	public flush(): void {
		this.maps = new Map();
		this.bytes = 0;
	}

	/** Bytes held once `text` is stored under a key. */
	public bytesWith(map: string, key: string, text: string): number {
		const old = this.entryOf(map, key);
		return this.bytes - (old !== undefined ? old.text.size() : -key.size()) + text.size();
	}

	/** Forgets what has expired, to make room. */
	public sweep(): void {
		for (const [map, entries] of this.maps) {
			const expired = new Array<string>();
			for (const [key, entry] of entries) if (entry.expiresAt <= this.now()) expired.push(key);
			for (const key of expired) this.forget(map, key);
		}
	}

	/** The keys of a map, sorted. */
	public keys(map: string): Array<string> {
		const keys = new Array<string>();
		const entries = this.maps.get(map);
		if (entries === undefined) return keys;
		for (const [key] of entries) if (this.read(map, key) !== undefined) keys.push(key);
		keys.sort();
		return keys;
	}

	/** The value stored under a key, as a copy, and the seconds it has left. */
	public inspect(map: string, key: string): { readonly value: unknown; readonly secondsLeft: number } | undefined {
		const entry = this.entryOf(map, key);
		return entry && { value: decodeJson(entry.text), secondsLeft: entry.expiresAt - this.now() };
	}

	private entryOf(map: string, key: string): Entry | undefined {
		const entry = this.maps.get(map)?.get(key);
		return entry !== undefined && entry.expiresAt > this.now() ? entry : undefined;
	}

	private forget(map: string, key: string): void {
		const entries = this.maps.get(map);
		const entry = entries?.get(key);
		if (entries === undefined || entry === undefined) return;
		entries.delete(key);
		this.bytes -= bytesOf(key, entry.text, entry.sortKey);
	}
}
