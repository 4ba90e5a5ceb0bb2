import {
	asTransform,
	entryOf,
	isShared,
	isUnresolved,
	Obstacle,
	ok,
	recordIn,
	Result,
	StoredRecord,
	TRY_SECONDS,
} from "../src/internal";
import { DeskStore } from "./deskStore";
import { takeOver } from "./takeOver";

/** Described in `server/src/desk/types.ts`. */
export interface Reopened {
	readonly key: string;
	readonly state: "reopened" | "open" | "unshared";
}

interface Decision {
	readonly write?: StoredRecord;
	readonly obstacle?: Obstacle;
}

/**
 * Finishes the trade or transaction that keeps ProfileStore and ProfileService out of a shared record, as a load would, and
 * frees the record. Idempotent. Yields. Errors: `roblox`, and those of an unfinished trade or transaction.
 */
export function reopen(desk: DeskStore, key: string): Result<Reopened> {
	const found = desk.store.readRetried(key);
	if (!found.success) return found;
	const first = recordIn(found.value?.value);
	if (first === undefined || !isShared(first)) return ok({ key, state: "unshared" });
	if (!isUnresolved(first)) return ok({ key, state: "open" });
	const time = desk.learnTime();
	if (!time.success) return time;
	const context = desk.context([]);
	return takeOver(desk, context, key).run<Reopened>((known) => {
		const decide = (value: unknown, heldTime: number | undefined): Decision => {
			const record = recordIn(value);
			// A later turn has finished it, and its session is not to be ended.
			if (record?.Meta.Turn !== first.Meta.Turn || !isUnresolved(record)) return {};
			const entry = entryOf(value, heldTime, context.gate.rules, { ...known, anyFormat: true });
			if (entry.keep === "mine" || entry.keep === "released") error("Baton: the desk has no lock");
			if (entry.keep !== undefined) return { obstacle: entry };
			return {
				write: { ...entry.record, Lock: undefined, Meta: { ...entry.record.Meta, ReleasedToken: undefined } },
			};
		};
		const answer = desk.store.update(key, TRY_SECONDS, asTransform(decide));
		if (!answer.success) return answer;
		const { obstacle } = answer.value.report;
		return ok(obstacle !== undefined ? { obstacle } : { through: { key, state: "reopened" } });
	});
}
