import { DataPart, lockOnly, saving, WriteDecision, WriteRequest, writeUnderLock } from "../../../src/record/write";

/** One save or release of a session, as its transform gets it; without `part` it changes the lock alone. */
export type SessionWrite = Omit<WriteRequest, "time"> & { readonly time?: number; readonly part?: DataPart };

function body({ part }: SessionWrite) {
	return part !== undefined ? saving(part) : lockOnly;
}

/** Applies a session's save or lock renewal to `value`. */
export function save(value: unknown, request: SessionWrite): WriteDecision {
	return writeUnderLock(value, { time: 1000, ...request }, body(request));
}

/** Applies a session's release to `value`, with or without its data. */
export function release(value: unknown, request: SessionWrite): WriteDecision {
	return writeUnderLock(value, { time: 1000, ...request, releases: true }, body(request));
}
