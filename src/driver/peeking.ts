import { DeepReadonly } from "../data/deepReadonly";
import { readShape, readThrough } from "../recovery/reading";
import { KeyMemory } from "../recovery/request";
import { ok, Result } from "../result";
import { ONE_TRY } from "../util/threads/retry";
import { withinSeconds } from "../util/threads/timeLimit";
import { HANDOFF } from "../util/timing";
import { DriverParts } from "./driverParts";

/** The stored data of a record; undefined where nothing is stored. Writes nothing itself. Yields. */
export function peek<T extends object>(
	{ context }: DriverParts<T>,
	key: string,
	withTail = true,
): Result<DeepReadonly<T> | undefined> {
	const found = readThrough(context, key, {
		purpose: "peek",
		withTail,
		memory: new KeyMemory(context),
		retry: ONE_TRY,
		pause: (why) => why,
	});
	if (!found.success) return found;
	return ok(found.value.from === "nothing" ? undefined : context.gate.forGame(found.value.data));
}

/** Asks the lock's holder to save the record. Yields until it has, or until a timeout. */
export function askHolderToSave<T extends object>({ context, opener, messages }: DriverParts<T>, key: string): void {
	const { store, jobId } = context;
	const open = opener.active(key);
	if (open !== undefined) {
		withinSeconds(store.platform, HANDOFF.peek, () => open.profile.save());
		return;
	}
	const shape = readShape(store, key);
	const lock = shape?.kind === "record" ? shape.record.Lock : undefined;
	if (lock !== undefined && lock.Tx !== true && lock.JobId !== jobId) {
		messages.messenger.haveSaved(key, lock, HANDOFF.peek);
	}
}
