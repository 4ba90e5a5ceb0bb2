import { Scheduler } from "../scheduler";
import { Switches } from "../switches";
import { StoredVersion } from "./key-history";

/** Seconds that a read is good for. */
export const CACHE_SECONDS = 4;

/** What a key held at one moment. */
export interface Copy {
	/** Undefined: nothing was stored. */
	readonly version: StoredVersion | undefined;
	/** That moment, in the scheduler's steps. */
	readonly step: number;
}

/** The read cache of one data store object on one server. */
export class ReadCache {
	private readonly entries = new Map<string, Copy & { readonly until: number }>();

	public constructor(
		private readonly scheduler: Scheduler,
		private readonly switches: Switches,
	) {}

	public find(key: string): Copy | undefined {
		const cached = this.entries.get(key);
		if (cached === undefined || cached.until <= this.scheduler.now) return undefined;
		return cached.version !== undefined || this.switches.cacheMissing ? cached : undefined;
	}

	/** What the store holds at this moment, to be {@link put} when the server hears of it. */
	public copyOf(version: StoredVersion | undefined): Copy {
		return { version, step: this.scheduler.steps };
	}

	/** Remembers what a key holds and starts its 4 seconds anew. */
	public put(key: string, { version, step }: Copy): void {
		if (this.switches.updateCache === "inOrder" && step < (this.entries.get(key)?.step ?? 0)) return;
		this.entries.set(key, { version, step, until: this.scheduler.now + CACHE_SECONDS });
	}
}
