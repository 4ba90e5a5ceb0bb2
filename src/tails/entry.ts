import { isMemoryFull } from "../backend/robloxErrors";
import { Platform } from "../platform/platform";
import { StoredTail } from "../record/tail";
import { Result } from "../result";
import { TAILS } from "../util/timing";
import { Generation, isGeneration, PLAIN_FORM, SPILL_FORM } from "./generation";

/** Lifetimes in seconds. An entry that holds or outranks tails waits for a sweep; any other only proves a stop. */
const TAILS_LIFE = 7 * 24 * 3600;
const EMPTY_LIFE = 2 * 3600;
const STUB_LIFE = 15 * 60;

/** A generation keeps room for what a note adds: the field `A`, and longer numbers. */
const NOTE_ROOM = string.rep(" ", 14);
const NAME_LENGTH = 4;

/** The MemoryStore map of entries. A `MemoryDriver` fits. */
export interface TailStore {
	get(
		key: string,
	): { readonly status: "found"; readonly value: Generation } | { readonly status: "empty" | "failed" };
	update(
		key: string,
		transform: (value: Generation | undefined) => Generation | undefined,
		ttlSeconds?: number,
	): Result<Generation | undefined>;
	/** Without it, a closing server leaves a stub that expires. */
	remove?(key: string): Result<undefined>;
}

/** An entry as read. `failed`: the read failed, or the entry has a form that this build does not know. */
export type EntryRead = Generation | "none" | "failed";

/** What this server's entry needs of the server. */
export interface EntryContext {
	/** Writes a heartbeat. Yields. Returns whether it was answered. */
	readonly beat: () => boolean;
	/** Another server has closed the entry. */
	readonly onClosed: () => void;
}

/** This server's entry in MemoryStore. */
export class OwnEntry {
	/** Whether the entry existed after the last answered write. */
	public exists = false;
	/** Whether the stored entry is known to be in form 2, so that every reader looks at the spill (rule T5.4). */
	public announcesSpill = false;
	/** The error of the last write, if that failed. */
	public problem?: string;
	/** Never goes back: an unanswered write may have stored the higher form. */
	private form: number = PLAIN_FORM;
	private written?: { readonly bytes: number; readonly refreshAt: number };
	/** Whether another copy of Baton on this server writes the entry. Then this one does not. */
	public hasRival = false;
	private throttledUntil = -math.huge;
	/** Tells this copy's writes from a rival's, as does the number of the last answered one. */
	private readonly name: string;
	private answeredG = 0;

	public constructor(
		private readonly platform: Pick<Platform, "clock" | "http">,
		private readonly store: TailStore,
		private readonly jobId: string,
		private readonly context: EntryContext,
	) {
		this.name = platform.http.GenerateGUID(false).sub(1, NAME_LENGTH);
	}

	/** Whether it needs a write although no tail has changed: it may be lost, or takes more than `room` bytes. */
	public isDue(room: number): boolean {
		const { written } = this;
		if (!this.exists || written === undefined) return true;
		return written.bytes > room || this.platform.clock() >= written.refreshAt;
	}

	/** Makes every later write use form 2. */
	public useSpillForm(): void {
		this.form = SPILL_FORM;
	}

	/** Whether the last write failed for lack of memory, so that a smaller one may work. */
	public isFull(): boolean {
		return isMemoryFull(this.problem ?? "");
	}

	/**
	 * Writes `value`, of so many bytes. `hasBeaten`: a heartbeat was answered just now. Yields. After `failed` the write
	 * may still land. `lost`: the entry was gone, and the next write makes it anew.
	 */
	public put(value: Generation, bytes: number, hasBeaten: boolean): "stored" | "lost" | "failed" {
		const { platform, context } = this;
		const now = platform.clock();
		if (now < this.throttledUntil) return "failed";
		const wasThrottled = this.isThrottled();
		const creates = !this.exists;
		this.form = math.max(this.form, value.V);
		this.written = undefined;
		// An entry without a heartbeat says that this server has stopped.
		const isBeating = !creates || hasBeaten || context.beat();
		const Z = value.A === undefined ? this.name + NOTE_ROOM : this.name;
		this.problem = isBeating ? this.send({ ...value, V: this.form, Z }, creates) : "the heartbeat fails";
		if (wasThrottled && this.isThrottled()) this.throttledUntil = now + TAILS.throttled;
		if (this.problem !== undefined) return "failed";
		if (!this.exists) return "lost";
		this.announcesSpill = this.form === SPILL_FORM;
		this.written = { bytes, refreshAt: now + (value.T.isEmpty() ? TAILS.emptyRefresh : TAILS.refresh) };
		// MemoryStore may have lost the heartbeat just before the entry was made.
		if (creates) context.beat();
		return "stored";
	}

	/** Whether the stored entry is this copy's. Yields. */
	public isOwn(): boolean {
		const entry = readEntry(this.store, this.jobId);
		return typeIs(entry, "table") && this.hasName(entry);
	}

	/** Yields. Returns whether its tails are gone. */
	public remove(): boolean {
		const { store, jobId } = this;
		if (store.remove !== undefined) return store.remove(jobId).success;
		return store.update(jobId, (entry) => entry && stubOf(entry, jobId), STUB_LIFE).success;
	}

	/** Returns the error, if there was one. `reopens` names the closed entry that may be replaced, and no later one. */
	private send(value: Generation, creates: boolean, reopens?: number): string | undefined {
		let found: Generation | undefined;
		const isClosed = (): boolean => found?.X !== undefined && found.G !== reopens;
		const isRivals = (): boolean => {
			if (!isGeneration(found) || found.X !== undefined || found.G === this.answeredG) return false;
			return !this.hasName(found);
		};
		const transform = (entry: Generation | undefined): Generation | undefined => {
			found = entry;
			const isAccepted = entry === undefined ? creates : !isClosed() && !isRivals() && entry.G < value.G;
			return isAccepted ? value : undefined;
		};
		const answer = this.store.update(this.jobId, transform, lifeOf(value));
		if (!answer.success) return answer.error.message;
		this.hasRival ||= isRivals();
		if (this.hasRival) return "another copy of Baton writes the entry";
		if (answer.value !== undefined) this.answeredG = value.G;
		this.exists = creates || found !== undefined;
		if (answer.value !== undefined || found?.X === undefined) return undefined;
		if (reopens !== undefined) return "another server has closed the entry";
		this.announcesSpill = false;
		const problem = this.send(value, creates, found.G);
		this.context.onClosed();
		return problem;
	}

	private hasName({ Z }: Generation): boolean {
		return Z?.sub(1, NAME_LENGTH) === this.name;
	}

	private isThrottled(): boolean {
		return this.failedWith("Throttled") || this.failedWith("RequestsOverLimit");
	}

	private failedWith(code: string): boolean {
		return this.problem !== undefined && this.problem.find(code, 1, true)[0] !== undefined;
	}
}

/** Reads a server's entry. Yields. */
export function readEntry(store: TailStore, jobId: string): EntryRead {
	const parts = new Array<Generation>();
	for (let part = 0; part < (parts[0]?.N ?? 1); part++) {
		const read = store.get(partKey(jobId, part));
		if (read.status === "found" && isGeneration(read.value)) parts.push(read.value);
		else if (read.status !== "empty") return "failed";
	}
	return parts.isEmpty() ? "none" : joined(parts);
}

/**
 * Changes another server's entry, if that is still write number `G`. `change` is pure, and returns its argument to write
 * nothing. Yields. Returns the entry as changed; undefined if it is another one by now, or a call failed.
 */
export function changeEntry(
	store: TailStore,
	jobId: string,
	G: number,
	change: (entry: Generation) => Generation,
	lifeSeconds = TAILS_LIFE,
): Generation | undefined {
	const parts = new Array<Generation>();
	for (let part = 0; part < (parts[0]?.N ?? 1); part++) {
		let changed: Generation | undefined;
		const transform = (entry: Generation | undefined): Generation | undefined => {
			changed = isGeneration(entry) && (part > 0 || entry.G === G) ? change(entry) : undefined;
			return changed !== entry ? changed : undefined;
		};
		if (!store.update(partKey(jobId, part), transform, lifeSeconds).success) return undefined;
		if (changed !== undefined) parts.push(changed);
	}
	return parts.isEmpty() ? undefined : joined(parts);
}

/** What stays of a finished server: the proof of its stop, for the locks of its clean profiles. Pure. */
export function stubOf({ G, N, X }: Generation, closer: string): Generation {
	return { V: PLAIN_FORM, G, N, X: X ?? closer, T: new Map() };
}

/** Seconds for which MemoryStore has to keep an entry. Pure. */
export function lifeOf({ V, T, X }: Generation): number {
	if (V !== PLAIN_FORM || !T.isEmpty()) return TAILS_LIFE;
	return X !== undefined ? STUB_LIFE : EMPTY_LIFE;
}

/** Large servers of older releases split their entry over `<JobId>`, `<JobId>/1` and so on. */
function partKey(jobId: string, part: number): string {
	return part === 0 ? jobId : `${jobId}/${part}`;
}

/** The parts as one entry, which is closed if all are. Of two tails of one profile, the newer one counts. */
function joined(parts: ReadonlyArray<Generation>): Generation {
	const [first] = parts;
	if (parts.size() === 1) return first;
	const tails = new Map<string, Map<string, StoredTail>>();
	for (const { T } of [...parts].sort((a, b) => a.G < b.G)) {
		for (const [driver, ofDriver] of pairs(T)) {
			const all = tails.get(driver) ?? new Map<string, StoredTail>();
			for (const [key, tail] of pairs(ofDriver)) all.set(key, tail);
			tails.set(driver, all);
		}
	}
	return { ...first, X: parts.every(({ X }) => X !== undefined) ? first.X : undefined, T: tails };
}
