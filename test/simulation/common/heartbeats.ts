import { StoredLock } from "../../../src/record/types";
import { TraceCall } from "../../../kit/cloud/trace";
import { World } from "../../../kit/cloud/world";
import { StoredTails, TAILS } from "./tailLog";

/** When beats of a server reached the presence map, in virtual seconds, oldest first. */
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

/** How long a server may wait for the answer of a read of presence before it goes on without. */
const PATIENCE_SECONDS = 1.2;
/** How long before it takes a lock a server has asked for its holder's presence. */
const ASKED_SECONDS = 45;

/** Whether a server has lately asked in vain whether another one beats. */
export function cannotTell(world: World, asker: string | undefined, jobId: string): boolean {
	const now = world.now();
	return world.trace.calls.some(({ service, op, key, server, at, answeredAt, outcome }) => {
		if (service !== "MemoryStore" || op !== "GetAsync" || key !== jobId || server !== asker) return false;
		const isLate = (answeredAt ?? math.huge) - at > PATIENCE_SECONDS;
		return at >= now - ASKED_SECONDS && (outcome === "failed" || isLate);
	});
}

/** The locks that servers have given up in their tails. Nobody has one of them any more, whatever is written later. */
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

	/** Whether any lock of a key was given up so. */
	public hasAny(key: string): boolean {
		return this.keys.has(key);
	}

	/** A primary log is being stored. */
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

/** The write of a server that is being applied to this key. */
export function landingNow(world: World, key: string, writer: string | undefined): TraceCall | undefined {
	const now = world.now();
	const { calls } = world.trace;
	for (let index = calls.size() - 1; index >= 0; index--) {
		const call = calls[index];
		if (call.appliedAt === now && call.key === key && call.server === writer && call.op !== "GetAsync") return call;
	}
	return undefined;
}
