import { Scheduler } from "../scheduler";
import { Switches } from "../switches";
import { StoredVersion } from "./key-history";

/** How long a read stays cached. */
export const CACHE_SECONDS = 4;

/** What a key held at one moment. */
export interface Copy {
	/** Undefined: nothing was stored. */
	readonly version: StoredVersion | undefined;
	/** When the copy was made, as the scheduler's step count. */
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

	/** Timestamps a version at the store. Pass the result to {@link put} when the response reaches the server. */
	public copyOf(version: StoredVersion | undefined): Copy {
		return { version, step: this.scheduler.steps };
	}

	/** Remembers what a key holds and starts its 4 seconds anew. */
	public put(key: string, { version, step }: Copy): void {
		if (this.switches.updateCache === "inOrder" && step < (this.entries.get(key)?.step ?? 0)) return;
		this.entries.set(key, { version, step, until: this.scheduler.now + CACHE_SECONDS });
	}
}
