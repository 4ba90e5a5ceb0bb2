import { Server } from "../cloud/server";
import { TraceCall } from "../cloud/trace";
import { World } from "../cloud/world";
import { isInternal, isOfCommit, PRESENCE, TAILS } from "./internalNames";

/** A log write that failed this soon before a server ended may not have been retried. */
const RECENT_SECONDS = 7;
/** Baton's timeouts for a log write to MemoryStore, and for a log write or commit to a DataStore. */
const SLOW_SECONDS = { MemoryStore: 1.2, DataStore: 5 };
/** A server without a heartbeat for so long counts as crashed. */
const SILENT_SECONDS = 10;

/** The note in the trace when MemoryStore loses everything. */
export const MEMORY_LOST = "MemoryStore loses everything";

function wentWrong({ service, at, answeredAt = math.huge, outcome }: TraceCall, endedAt: number): boolean {
	const limit = service === "MemoryStore" ? SLOW_SECONDS.MemoryStore : SLOW_SECONDS.DataStore;
	return outcome === "failed" || math.min(answeredAt, endedAt) - at > limit;
}

/** Whether a server went without a heartbeat for so long that others took it for dead. */
function wasSilent(own: ReadonlyArray<TraceCall>, { endedAt, closing }: Server, now: number): boolean {
	const beats = own.filter(({ store, wrote }) => store === PRESENCE && wrote).map(({ at }) => at);
	if (!closing) beats.push(endedAt ?? now);
	return beats.some((at, index) => index > 0 && at - beats[index - 1] > SILENT_SECONDS);
}

function exceptionOf(world: World, server: Server): string | undefined {
	const { name, jobId, endedAt, closing } = server;
	const calls = world.trace.select({ server: name });
	const stored = calls.filter(({ service }) => service === "DataStore");
	const own = calls.filter(
		({ store, key, op }) => (store === PRESENCE || store === TAILS) && key === jobId && op !== "RemoveAsync",
	);
	const hasLoaded = stored.some(({ store = "", key, wrote }) => wrote && !isInternal(store, key));
	if (own.isEmpty() || !hasLoaded) return undefined;
	if (wasSilent(own, server, world.now()))
		return `server ${name} had no heartbeat for over ${SILENT_SECONDS} s, so it counted as crashed`;
	if (endedAt === undefined) return undefined;

	const isRecent = ({ answeredAt = endedAt }: TraceCall): boolean => answeredAt > endedAt - RECENT_SECONDS;
	const isStuck = stored.some((call) => isRecent(call) && wentWrong(call, endedAt));
	// A server that closes while data stores work has saved everybody.
	if (closing && !isStuck) return undefined;
	const ended = `server ${name} ${closing ? "closed" : "crashed"}`;
	if (own.some((call) => isRecent(call) && wentWrong(call, endedAt)))
		return `${ended} just after Baton had failed to write its heartbeat or its log`;
	if (world.trace.events.some(({ text, at }) => text === MEMORY_LOST && at > endedAt - RECENT_SECONDS))
		return `${ended}, and MemoryStore lost its log`;
	const hasCommitted = stored.some(({ store = "", key }) => isOfCommit(store, key));
	return isStuck && hasCommitted ? `${ended} while DataStores held up a trade or transaction` : undefined;
}

/** Lists the events that are exceptions to Baton's crash guarantee, after which a transfer may be half-saved. */
export function exceptionsOf(world: World): ReadonlyArray<string> {
	return world.servers.mapFiltered((server) => exceptionOf(world, server));
}
