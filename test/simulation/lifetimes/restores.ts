import { unpackStored } from "../../../kit/cloud/datastore/json-copy";
import { RawRecord } from "../../../src/shareWith/rawRecord";
import { Findings } from "../common/sideGame";
import { STORE } from "../fleet/games";
import { keyOf } from "./api";
import { Commits } from "./commits";
import { hasMessage, stateOf, StoredState } from "./storedState";
import { Verdicts } from "./verdicts";
import { tagsOnlyIn, Write } from "./write";

/** How long after its call has returned a server's write may still be applied. */
const LATE_SECONDS = 30;

/** A version that a restore or an undo may bring back. */
interface Source {
	readonly state: StoredState;
	/** The earliest time at which it was read. A commit that was decided later may be missing from it. */
	readonly readAt: number;
}

/** An operator's call to restore a user. */
interface Request {
	readonly user: number;
	/** The name of its server. Undefined for the admin CLI. */
	readonly server?: string;
	readonly unixSeconds: number;
	readonly sources: Array<Source>;
	/** When the call returned. */
	endedAt?: number;
}

/** Checks that each restore stores the version of its time, and each undo what its restore has replaced. */
export class Restores {
	private readonly requests = new Array<Request>();
	/** What each restore has replaced, by its id. */
	private readonly replaced = new Map<string, Source>();

	public constructor(
		private readonly findings: Findings,
		private readonly verdicts: Verdicts,
		private readonly commits: Commits,
	) {}

	/** Runs `call`, which restores a user to `unixSeconds` on `server`, or else with the admin CLI. Yields. */
	public during<T>(user: number, unixSeconds: number, server: string | undefined, call: () => T): T {
		const request: Request = { user, server, unixSeconds, sources: [] };
		this.requests.push(request);
		this.addSource(request);
		const result = call();
		request.endedAt = this.findings.world.now();
		return result;
	}

	/** Call this for each write. Returns true if it is a restore or an undo. */
	public stored(write: Write): boolean {
		const { user, before, after } = write;
		const { restoreId } = after;
		const isRestore = restoreId !== undefined && !this.replaced.has(restoreId);
		if (isRestore) {
			const [undoneId] = restoreId.match("^undo:(.+)$");
			if (undoneId !== undefined) this.findings.count("an undo");
			this.check(
				write,
				undoneId !== undefined ? [this.replaced.get(undoneId as string)!] : this.sourcesOf(write),
			);
			this.replaced.set(restoreId, { state: before, readAt: this.findings.world.now() });
		}
		// The store keeps one version an hour, so each write can change which one a running call will find.
		for (const request of this.requests)
			if (request.user === user && request.endedAt === undefined) this.addSource(request);
		return isRestore;
	}

	/** Returns the versions of all calls that may have made this write. */
	private sourcesOf({ user, writer, by }: Write): Array<Source> {
		const since = this.findings.world.now() - (by !== undefined ? LATE_SECONDS : 0);
		const all = new Array<Source>();
		for (const { user: of, server, endedAt = math.huge, sources } of this.requests)
			if (of === user && server === (by && writer) && endedAt > since) for (const each of sources) all.push(each);
		return all;
	}

	private addSource({ user, unixSeconds, sources }: Request): void {
		const { world } = this.findings;
		const { dataStores } = world;
		const versions = dataStores.shelf(STORE, "global").keys.get(keyOf(user))?.readable(dataStores.now()) ?? [];
		const version = versions.filter(({ time }) => time <= unixSeconds * 1000).pop();
		if (version === undefined || version.deleted) return;
		sources.push({ state: stateOf(unpackStored(version.packed) as RawRecord), readAt: world.now() });
	}

	private check(write: Write, sources: ReadonlyArray<Source>): void {
		const { user, before, after, writer } = write;
		if (!tagsOnlyIn(before, after).isEmpty()) this.findings.count("a restore that rolls data back");
		const problems = sources.mapFiltered((source) => this.problemOf(write, source));
		if (sources.isEmpty()) this.verdicts.broken(user, `the restore by ${writer}`, "has no version to restore");
		else if (problems.size() === sources.size())
			this.verdicts.broken(user, `the restore by ${writer}`, [...new Set(problems)].sort().join(", or "));
	}

	/** Returns how a restore's result differs from `source`, if it does. */
	private problemOf({ user, before, after }: Write, { state, readAt }: Source): string | undefined {
		const { commits } = this;
		const listed = (tags: Array<string>): string => tags.sort().join();
		const lacking = [...commits.tagsIn(user, state, readAt)]
			.map(([tag]) => tag)
			.filter((tag) => !after.tags.has(tag));
		if (!lacking.isEmpty()) return `lacks ${listed(lacking)} of its version`;
		// A restore does not bring back the messages that waited for a handler.
		const freed = [...state.bound].mapFiltered(([id, marker]) =>
			commits.wasCommitted(marker, readAt) ? id : undefined,
		);
		const dropped = [...state.inbox, ...freed].filter((id) => !hasMessage(after, id));
		if (!dropped.isEmpty()) return `does not put back ${listed(dropped)}, which waited in its version`;
		// `restoreAt` applies the messages that waited then, and those that wait now.
		const known = commits.tagsIn(user, state, math.huge);
		const isMessage = (id: string): boolean =>
			[state, before].some(
				({ waiting, bound }) => waiting.includes(id) || commits.wasCommitted(bound.get(id), math.huge),
			);
		const extra = [...after.tags].map(([tag]) => tag).filter((tag) => !known.has(tag) && !isMessage(tag));
		return extra.isEmpty() ? undefined : `has ${listed(extra)}, which its version lacks`;
	}
}
