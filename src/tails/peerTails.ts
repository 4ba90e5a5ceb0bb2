import { Store } from "../backend/store";
import { BatonError } from "../errors";
import { namesToken, shortToken } from "../record/tail";
import { err, ok, Result } from "../result";
import { changeEntry, EntryRead, lifeOf, readEntry, stubOf, TailStore } from "./entry";
import { FoundTails, Generation, LockedKey, PLAIN_FORM, tailIn, withoutTail } from "./generation";
import { closeSpill, eraseFromSpill, readSpill } from "./spill";

/** Seconds for which applied tails are gathered, so that a server's players share one write. */
const GATHER_SECONDS = 1;
/** How often a change of an entry is tried: a living holder, or another taker, may write it in between. */
const TRIES = 3;

/** Reads, closes and clears the tails of other servers. Every method yields, unless it says otherwise. */
export class PeerTails {
	/**
	 * This server's drivers that keep their records outside DataStores. Such a game must work during a DataStore outage, so
	 * it neither writes nor waits for a spill that the entry does not announce (rule T5.4).
	 */
	public readonly otherBackends = new Set<string>();
	/** Whether a driver of this server uses DataStores. A place with only such drivers may spill unannounced. */
	public hasDataStoreBackend = false;
	/** By JobId: the tails that were applied here, and are yet to be discarded. */
	private readonly applied = new Map<string, Array<LockedKey>>();

	public constructor(
		private readonly ownJobId: string,
		private readonly entries: TailStore,
		public readonly spills: Store,
	) {}

	public readEntry(jobId: string): EntryRead {
		return readEntry(this.entries, jobId);
	}

	/**
	 * A server's newest tails, for a reader. Writes nothing. `isBeating`: its lock claims a heartbeat, so an unannounced
	 * spill is not worth a request. Errors: `roblox` if the spill cannot be read.
	 */
	public read(jobId: string, isBeating = false): Result<FoundTails> {
		const entry = this.readEntry(jobId);
		const plain = inForm1(entry);
		if (plain !== undefined && isBeating) return ok({ entry: plain });
		return this.withSpill(entry, () => readSpill(this.spills, jobId));
	}

	/**
	 * Closes a stopped server's entry, so that all takers of its locks read the same one. Undefined if it is no longer the
	 * write `seen`, or the call failed.
	 */
	public closeEntry(jobId: string, seen: Generation): Generation | undefined {
		if (seen.X !== undefined) return seen;
		return this.change(jobId, seen, (entry) => (entry.X !== undefined ? entry : closed(entry, this.ownJobId)));
	}

	/** Gives a closed entry its whole lifetime again. */
	public renew(jobId: string, seen: Generation): void {
		this.change(jobId, seen, (entry) => ({ ...entry }));
	}

	/** Closes the spill too, which may be newer than any `entry`. Errors: `roblox`; then no lock may be taken. */
	public closeSpill(jobId: string, entry: EntryRead): Result<FoundTails> {
		return this.withSpill(entry, () => {
			const spill = closeSpill(this.spills, jobId, this.ownJobId);
			return spill.success ? ok(spill.value?.value) : spill;
		});
	}

	/**
	 * An answered write has applied a tail. Discards it in the background: it takes quota, and would count again for a
	 * record that somebody reverts. Does not yield.
	 */
	public discard(jobId: string, tail: LockedKey): void {
		const gathered = this.applied.get(jobId) ?? [];
		this.applied.set(jobId, gathered);
		if (gathered.push(tail) > 1) return;
		this.spills.platform.task.delay(GATHER_SECONDS, () => {
			this.applied.delete(jobId);
			this.changeNewest(jobId, (entry) => gathered.reduce(withoutApplied, entry));
		});
	}

	/** Takes a profile's tail out of both places. Errors: `roblox`. */
	public erase(jobId: string, profile: LockedKey): Result<undefined> {
		const erased = eraseFromSpill(this.spills, jobId, profile, this.ownJobId);
		if (!erased.success || this.changeNewest(jobId, (entry) => withoutTail(entry, profile))) return erased;
		const { driver: store, key } = profile;
		const message = `Baton: the unsaved changes of "${key}" in store "${store}" could not be erased from MemoryStore. Try again.`;
		return err(new BatonError("roblox", message, { store, key, retryable: true }));
	}

	/** Replaces a closed entry by a stub. Returns false if it is no longer `seen`, or the call failed. */
	public retire(jobId: string, seen: Generation): boolean {
		return this.change(jobId, seen, (entry) => stubOf(entry, this.ownJobId)) !== undefined;
	}

	private withSpill(entry: EntryRead, getSpill: () => Result<Generation | undefined>): Result<FoundTails> {
		const others = [...this.otherBackends];
		const fallback = others.isEmpty() ? undefined : inForm1(entry);
		// A holder with a tail of such a driver has written no unannounced spill.
		if (fallback !== undefined && (!this.hasDataStoreBackend || others.some((driver) => fallback.T.has(driver))))
			return ok({ entry: fallback });
		const spill = getSpill();
		if (spill.success) return ok(combined(entry, spill.value));
		return fallback !== undefined ? ok({ entry: fallback, gap: spill.error.message }) : spill;
	}

	private change(jobId: string, seen: Generation, change: (entry: Generation) => Generation): Generation | undefined {
		return changeEntry(this.entries, jobId, seen.G, change, lifeOf(change(seen)));
	}

	private changeNewest(jobId: string, change: (entry: Generation) => Generation): boolean {
		for (let tries = 0; tries < TRIES; tries++) {
			const seen = this.readEntry(jobId);
			if (seen === "failed") continue;
			if (seen === "none" || change(seen) === seen || this.change(jobId, seen, change) !== undefined) return true;
		}
		return false;
	}
}

/** No larger than before, or by as little as can be if an older release has kept no room. */
function closed(entry: Generation, closer: string): Generation {
	return { ...entry, Z: undefined, X: closer.sub(1, entry.Z?.size() ?? 0) };
}

/** Returns the entry if it does not announce a spill. */
function inForm1(entry: EntryRead): Generation | undefined {
	return typeIs(entry, "table") && entry.V === PLAIN_FORM ? entry : undefined;
}

function combined(entry: EntryRead, spill: Generation | undefined): FoundTails {
	if (entry === "failed") return { spill, gap: "its entry in MemoryStore cannot be read" };
	if (entry === "none") return { spill, gap: spill && "MemoryStore no longer has its entry" };
	return { entry, spill };
}

function withoutApplied(entry: Generation, applied: LockedKey): Generation {
	const rest = namesToken(tailIn(entry, applied), applied.token) ? withoutTail(entry, applied) : entry;
	const { V, X, U = [] } = rest;
	const token = shortToken(applied.token);
	return V === PLAIN_FORM || X === undefined || U.includes(token) ? rest : { ...rest, U: [...U, token] };
}
