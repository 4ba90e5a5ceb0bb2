import { TraceCall } from "../../../kit/cloud/trace";
import type { Oracle } from "./oracle";

/**
 * A write without an answer for so many seconds hangs, and the next one may overtake it: 5, less what rounding takes. No
 * server gives up on an answer earlier.
 */
const HANGS_SECONDS = 4.999;

/** A write that its server sent while an earlier one of the same record had no answer yet, and did not hang. */
export interface Overlap {
	readonly call: TraceCall;
	readonly before: TraceCall;
}

/** The backend starts an update again only within so many seconds (rule 0.4). */
const RESTART_SECONDS = 3;

/** When each update began that goes on from a cancelled one, by way of a read and without a pause. Its hang counts from then. */
function restartsIn(calls: ReadonlyArray<TraceCall>): ReadonlyMap<TraceCall, number> {
	const beganAt = new Map<TraceCall, number>();
	/** By server, store, key and moment: when the update began whose cancel or read was answered then. */
	const steps = new Map<string, number>();
	for (const call of calls) {
		const { service, op, server, store, key, at, answeredAt, outcome } = call;
		if (service !== "DataStore") continue;
		const place = `${server} ${store} ${key}`;
		const began = steps.get(`${place} ${op === "GetAsync" ? "cancel" : "read"} ${at}`);
		if (op === "GetAsync" && began !== undefined) steps.set(`${place} read ${answeredAt}`, began);
		if (op !== "UpdateAsync") continue;
		if (began !== undefined && at - began <= RESTART_SECONDS) beganAt.set(call, began);
		if (outcome === "cancelled" || outcome === "cached")
			steps.set(`${place} cancel ${answeredAt}`, beganAt.get(call) ?? at);
	}
	return beganAt;
}

/** Returns every such write in a trace, in call order. Baton's own keys, which begin with `CK`, do not count. */
export function overlapsIn(calls: ReadonlyArray<TraceCall>): ReadonlyArray<Overlap> {
	const overlaps = new Array<Overlap>();
	/** By server, store and key: the writes that may still be under way. */
	const open = new Map<string, ReadonlyArray<TraceCall>>();
	const beganAt = restartsIn(calls);
	for (const call of calls) {
		const { service, op, server, store = "", key = "", at } = call;
		if (service !== "DataStore" || op !== "UpdateAsync") continue;
		if (store.sub(1, 2) === "CK" || key.sub(1, 2) === "CK") continue;
		// This call never left its server.
		if (call.outcome === "failed" && call.answeredAt === undefined) continue;
		const place = `${server} ${store} ${key}`;
		const earlier = (open.get(place) ?? []).filter(
			(before) =>
				(before.answeredAt ?? math.huge) > at && at - (beganAt.get(before) ?? before.at) < HANGS_SECONDS,
		);
		if (!earlier.isEmpty()) overlaps.push({ call, before: earlier[0] });
		open.set(place, [...earlier, call]);
	}
	return overlaps;
}

/** Checks that no server has two writes of one record in flight, unless the first one hangs. */
export function checkOverlappingWrites(oracle: Oracle): void {
	for (const { call, before } of overlapsIn(oracle.world.trace.calls)) {
		const text = string.format("%s writes it while its write of %.3f is under way", call.server, before.at);
		oracle.broken(call.key!, text, call.at);
	}
}
