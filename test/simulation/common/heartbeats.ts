import { StoredLock } from "../../../src/record/types";
import { TraceCall } from "../../../kit/cloud/trace";
import { World } from "../../../kit/cloud/world";
import { StoredTails, TAILS } from "./tailLog";

/** Returns when a server's heartbeats reached MemoryStore, in virtual seconds, oldest first. */
export function beatsBetween(world: World, jobId: string, from: number, to: number): Array<number> {
	const beats = new Array<number>();
	for (const call of world.trace.calls) {
		if (call.service !== "MemoryStore" || call.op !== "SetAsync" || call.key !== jobId) continue;
		const at = call.appliedAt;
		if (at !== undefined && at >= from && at <= to) beats.push(at);
	}
	beats.sort();
	return beats;
}

/** How long a server waits for the read of a heartbeat before it continues without it. */
const PATIENCE_SECONDS = 1.2;
/** How long before taking a lock a server reads its holder's heartbeat. */
const ASKED_SECONDS = 45;

/** Returns true if a server has recently failed to read another one's heartbeat. */
export function cannotTell(world: World, asker: string | undefined, jobId: string): boolean {
	const now = world.now();
	return world.trace.calls.some(({ service, op, key, server, at, answeredAt, outcome }) => {
		if (service !== "MemoryStore" || op !== "GetAsync" || key !== jobId || server !== asker) return false;
		const isLate = (answeredAt ?? math.huge) - at > PATIENCE_SECONDS;
		return at >= now - ASKED_SECONDS && (outcome === "failed" || isLate);
	});
}

/** Tracks logged releases. A lock with one counts as free, whatever is written later. */
export class GivenUp {
	/** When the release of each lock was first logged. */
	private readonly locks = new Map<string, number>();
	private readonly keys = new Set<string>();

	public constructor(private readonly world: World) {}

	public has(key: string, { JobId, Token }: StoredLock): boolean {
		return this.isReleaseLogged(JobId, key, Token);
	}

	public isReleaseLogged(jobId: string, key: string, token: string): boolean {
		return this.locks.has([jobId, key, token.sub(1, 8)].join());
	}

	/** Returns true if the release was logged by `sentAt`, and MemoryStore has not lost the log since. */
	public isKept(key: string, { JobId, Token }: StoredLock, sentAt: number): boolean {
		const releaseLoggedAt = this.locks.get([JobId, key, Token.sub(1, 8)].join()) ?? math.huge;
		return releaseLoggedAt <= sentAt && this.world.services.memory.memory.read(TAILS, JobId) !== undefined;
	}

	/** Returns true if any lock of a key has a logged release. */
	public hasAny(key: string): boolean {
		return this.keys.has(key);
	}

	/** Call this when a primary log is stored. */
	public note(jobId: string, { T }: StoredTails): void {
		for (const [, tails] of pairs(T)) {
			for (const [key, { L, R }] of pairs(tails)) {
				if (R !== true) continue;
				this.keys.add(key);
				for (const [token] of L) {
					const name = [jobId, key, token].join();
					this.locks.set(name, this.locks.get(name) ?? this.world.now());
				}
			}
		}
	}
}

/** Returns the server's write that is being applied to this key. */
export function landingNow(world: World, key: string, writer: string | undefined): TraceCall | undefined {
	const now = world.now();
	const { calls } = world.trace;
	for (let index = calls.size() - 1; index >= 0; index--) {
		const call = calls[index];
		if (call.appliedAt === now && call.key === key && call.server === writer && call.op !== "GetAsync") return call;
	}
	return undefined;
}
