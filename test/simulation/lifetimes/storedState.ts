import { isKept } from "../../../src/record/inbox/inbox";
import { BoundPost, CLOSED, SessionTag } from "../../../src/shareWith/format";
import { RawRecord } from "../../../src/shareWith/rawRecord";
import { GIFT, giftId, LifeData } from "./api";

export type Tags = ReadonlyMap<string, number>;

/** What the checks need of one stored version of a player's record. Messages are named by their actions' ids. */
export interface StoredState {
	/** Undefined if the key is empty, or has only messages. */
	readonly data?: LifeData;
	readonly tags: Tags;
	/** The messages that wait for a driver, and need no commit any more. */
	readonly inbox: ReadonlyArray<string>;
	/** The messages that wait for a handler, and those of them that ProfileService's API has locked. */
	readonly updates: ReadonlyArray<string>;
	readonly lockedUpdates: ReadonlyArray<string>;
	/** Both `inbox` and `updates`. */
	readonly waiting: ReadonlyArray<string>;
	/** The driver's messages that wait for a transaction, each with its marker's key. */
	readonly bound: ReadonlyMap<string, string>;
	/** The messages of a `TradeAsync` that are bound here or kept for others. Only a drop-in moves them on. */
	readonly boundUpdates: ReadonlyArray<string>;
	/** The ids that senders have chosen, and that the record remembers. */
	readonly sendIds: ReadonlySet<string>;
	/** The marker's key or the journal's token of an unfinished commit. */
	readonly commit?: string;
	/** The tags that a transaction has prepared. Those of a trade are in its journal. */
	readonly prepared?: Tags;
	/** The id of the newest global update. */
	readonly lastUpdate: number;
	/** The id of the last restore. */
	readonly restoreId?: string;
	/** The lock, if one of Baton's servers holds it. */
	readonly lock?: RawRecord["Lock"];
	/** The JobId of the server that has the session by the original libraries' rules. */
	readonly sessionOf?: string;
	/** False if Baton has never written a driver's fields, so that a driver with `importLegacy` would import it. */
	readonly hasMeta: boolean;
}

export function tagsOf(data: unknown): Tags | undefined {
	return (data as Partial<LifeData> | undefined)?.tags;
}

function idOfUpdate(update: ReadonlyArray<defined>): string {
	return giftId(update[update.size() - 1]);
}

/** Returns true if the original libraries may load the record. Only their overwrite opens one that has a commit. */
function isOpen({ MetaData }: RawRecord): boolean {
	return MetaData !== undefined && MetaData.ActiveSession !== CLOSED;
}

function sessionIn({ MetaData }: RawRecord): SessionTag | undefined {
	return MetaData?.ActiveSession !== CLOSED ? MetaData?.ActiveSession : undefined;
}

/** An original library leaves `Lock` in the record when it takes or ends the session. */
function lockOf(record: RawRecord): RawRecord["Lock"] {
	return !isOpen(record) || sessionIn(record)?.[2] === record.Lock?.Token ? record.Lock : undefined;
}

function boundUpdatesOf({ CKBound = [], Meta }: RawRecord): Array<string> {
	const posts: Array<Partial<BoundPost>> = [...CKBound];
	for (const message of Meta?.Inbox ?? []) {
		const kept = isKept(message) ? (message.Value as { readonly Value: unknown }).Value : undefined;
		if (typeIs(kept, "table")) posts.push(kept);
	}
	const ids = new Array<string>();
	for (const { Updates = [] } of posts) for (const update of Updates) ids.push(idOfUpdate(update));
	return ids;
}

export function stateOf(record: RawRecord & { readonly CKRestoreIds?: ReadonlyArray<string> } = {}): StoredState {
	const { Data, Pending, Meta, GlobalUpdates, CKSent = [], CKRestoreIds } = record;
	const gifts = (Meta?.Inbox ?? []).filter(({ Name }) => Name === GIFT);
	const inbox = gifts.filter(({ Tx }) => Tx === undefined).map(({ Value }) => giftId(Value));
	const bound = gifts.filter(({ Tx }) => Tx !== undefined).map(({ Value, Tx }) => [giftId(Value), Tx!] as const);
	const forHandler = GlobalUpdates?.[1] ?? [];
	const updates = forHandler.map(idOfUpdate);
	const ids = [...gifts.map(({ Id }) => Id), ...(Meta?.MessageIds ?? []), ...CKSent.map(([id]) => id)];
	return {
		data: tagsOf(Data) !== undefined ? (Data as LifeData) : undefined,
		tags: tagsOf(Data) ?? new Map(),
		inbox,
		updates,
		lockedUpdates: forHandler.filter((update) => update[2] === true).map(idOfUpdate),
		waiting: [...inbox, ...updates],
		bound: new Map(bound),
		boundUpdates: boundUpdatesOf(record),
		sendIds: new Set(ids.mapFiltered((id) => id.match("^%d+=(.*)$")[0] as string | undefined)),
		commit: isOpen(record) ? undefined : (Pending?.Id ?? Meta?.PendingTransaction?.Token),
		prepared: tagsOf(Pending?.Data),
		lastUpdate: GlobalUpdates?.[0] ?? 0,
		restoreId: Meta?.RestoreIds?.[0] ?? CKRestoreIds?.[0],
		lock: lockOf(record),
		sessionOf: sessionIn(record)?.[1],
		hasMeta: Meta !== undefined,
	};
}

/** Returns true if a message is in a version's data, or waits in it. */
export function hasMessage({ tags, waiting, bound }: StoredState, id: string): boolean {
	return tags.has(id) || waiting.includes(id) || bound.has(id);
}
