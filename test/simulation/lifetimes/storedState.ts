import { RawRecord } from "../../../src/shareWith/rawRecord";
import { GIFT, LifeData } from "./api";

/** What the checks need of one stored version of a player's record. */
export interface StoredState {
	/** Undefined if the key is empty, or has only messages. */
	readonly data?: LifeData;
	readonly tags: ReadonlyMap<string, number>;
	/** The ids of the actions whose messages wait for a driver or a handler, and need no commit any more. */
	readonly waiting: ReadonlyArray<string>;
	/** The id of the newest global update. */
	readonly lastUpdate: number;
	/** The id of the last restore. */
	readonly restoreId?: string;
	/** True if one of Baton's servers has the lock, so that its log may have applied waiting messages. */
	readonly isLocked: boolean;
}

export function stateOf(
	record: (RawRecord & { readonly CKRestoreIds?: ReadonlyArray<string> }) | undefined,
): StoredState {
	const { Data, Lock, Meta, GlobalUpdates, CKRestoreIds } = record ?? {};
	const data = (Data as Partial<LifeData> | undefined)?.tags !== undefined ? (Data as LifeData) : undefined;
	const forDriver = (Meta?.Inbox ?? []).mapFiltered(({ Name, Value, Tx }) =>
		Name === GIFT && Tx === undefined ? (Value as string) : undefined,
	);
	const forHandler = (GlobalUpdates?.[1] ?? []).map((update) => (update[update.size() - 1] as { Type: string }).Type);
	return {
		data,
		tags: data?.tags ?? new Map(),
		waiting: [...forDriver, ...forHandler],
		lastUpdate: GlobalUpdates?.[0] ?? 0,
		restoreId: Meta?.RestoreIds?.[0] ?? CKRestoreIds?.[0],
		isLocked: Lock !== undefined,
	};
}
