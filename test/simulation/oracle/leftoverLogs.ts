import { Server } from "../../../kit/cloud/server";
import { Oracle, isWallet } from "./oracle";
import { isPrompt } from "../judge/incidents";
import { hasWarned } from "../judge/warnings";
import { StoredTails, TAILS } from "../common/tailLog";

/** A sweep finds a server within 6 min and finishes it 11 min later; a write that lands late makes it begin again. */
const SWEEP_SECONDS = 40 * 60;
/** A server visits crashed ones in turn, and rests five times as long as each proof has taken. */
const VISIT_SECONDS = 80;
const PRESENCE = "CKPresence";

/** Describes what a server has left in both stores. `tailsOnly` ignores an empty primary log, which expires. */
function leftBy({ world, jobId }: Server, tailsOnly: boolean): string | undefined {
	if (world.store(TAILS).info(jobId) !== undefined) return "its spill";
	const entry = world.services.memory.memory.inspect(TAILS, jobId)?.value as StoredTails | undefined;
	return entry === undefined || (tailsOnly && entry.T.isEmpty()) ? undefined : "its primary log";
}

/** Returns true if a late write has recreated a closed server's primary log. No sweep finds that, and it expires. */
function isRemade(server: Server): boolean {
	const { world, jobId: key } = server;
	const calls = world.trace.select({ server, service: "MemoryStore", store: TAILS, key });
	const removedAt = calls.find(({ op }) => op === "RemoveAsync")?.appliedAt ?? math.huge;
	const isLate = calls.some(({ at, appliedAt = 0, wrote }) => wrote && at < removedAt && appliedAt > removedAt);
	return isLate && world.store(TAILS).info(key) === undefined;
}

/** Rule 3.4: a closing server removes its heartbeat after it has given its locks back. */
function judgeLastBeat(oracle: Oracle, server: Server): void {
	const [removal] = oracle.world.trace.select({ server, store: PRESENCE, op: "RemoveAsync", key: server.jobId });
	if (removal === undefined) return;
	for (const { key } of oracle.checkers) {
		const take = isWallet(key) ? oracle.edits.trail.takeOf(server, key) : undefined;
		if (take?.isRelease === true && take.call !== undefined && take.call.at >= removal.at)
			oracle.broken(key, `${server.name} has removed its heartbeat before this lock`, take.at);
	}
}

/** T5.9: a server that has closed, with all its calls answered, leaves nothing. */
export function judgeClosed(oracle: Oracle): void {
	const { servers, trace } = oracle.world;
	for (const server of servers) {
		judgeLastBeat(oracle, server);
		if (server.alive || !server.tornDown) continue;
		const isDisturbed =
			trace.events.some(
				({ server: name, text }) => name === server.name && (text === "pause" || text === "crash"),
			) || trace.select({ server }).some((call) => call.fault !== undefined || !isPrompt(call, server.endedAt));
		// A server that waits for a lockless key until its end has no time to clean up. The judge checks that loss's cause.
		if (isDisturbed || hasWarned(server, 0, "[shutdown_unflushed]")) continue;
		const left = leftBy(server, false);
		if (left !== undefined) oracle.broken(server.jobId, `${server.name} has closed, and left ${left}`);
		else oracle.count("closed server left nothing");
	}
}

/** Checks that ended servers are cleaned up although no player returns (rule T5.10). Yields until then. */
export function awaitSweep(oracle: Oracle): void {
	const { world } = oracle;
	const { listed } = oracle.edits.trail;
	const isLeft = (server: Server): boolean => leftBy(server, true) !== undefined;
	const ended = world.servers.filter(
		(server) => !server.alive && listed.has(server.jobId) && isLeft(server) && !isRemade(server),
	);
	const deadline = world.now() + SWEEP_SECONDS + VISIT_SECONDS * ended.size();
	while (ended.some(isLeft) && world.now() < deadline) world.wait(10);
	for (const server of ended) {
		const left = leftBy(server, true);
		if (left !== undefined) oracle.broken(server.jobId, `${server.name} has ended, and no sweep removes ${left}`);
		else oracle.count("server cleared away by a sweep");
	}
}
