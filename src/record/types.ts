/**
 * The stored form of a profile: one record per key. Field names are the wire format and never change; the TypeScript
 * API above is camelCase. At most one of `Pending` and `Meta.PendingTransaction` is set. Other fields are only there
 * under `Meta.KeepsOut`, and stay as stored.
 */
export interface StoredRecord {
	/** The game's data, in the format that `Meta.Migrations` names. */
	readonly Data: unknown;
	readonly Lock?: StoredLock;
	readonly Pending?: StoredPending;
	readonly Meta: StoredMeta;
}

/** What `Kind` says in a trade's journal, which lies among the records. */
export const JOURNAL_KIND = "CKTransaction";

/** Who may write the record: a session lock, or with `Tx` the short lock of a transaction over a lockless key. */
export interface StoredLock {
	/** The server that holds it. */
	readonly JobId: string;
	/** A GUID, fresh for every acquisition. */
	readonly Token: string;
	/** Which acquisition of this key it is; equals `Meta.Turn` when written. */
	readonly Turn: number;
	/** Number of the last write under this lock; a write names a higher one or changes nothing. */
	readonly Seq: number;
	/** Unix seconds by the holder's wall clock. */
	readonly Time: number;
	/** True while the holder provably beats its presence key. */
	readonly Presence?: boolean;
	/** Never stored: stands for a session of another library (`sharing/translate.ts`). No rule of Baton ends it. */
	readonly Foreign?: boolean;
	readonly Tx?: boolean;
	/** With `Tx`: seconds after which others may take it, from when they first see it; left out for the usual time. */
	readonly Expires?: number;
}

/** A transaction's prepared outcome, not yet decided. */
export interface StoredPending {
	readonly Id: string;
	readonly Data: unknown;
	readonly Migrations: ReadonlyArray<string>;
	/** The server that decides it. */
	readonly JobId: string;
	/** Seconds that lockless readers give it, from when they first see it; left out where it is the usual time. */
	readonly Expires?: number;
	/** What the game calls the transaction. The record remembers that if the transaction is committed. */
	readonly Once?: string;
	/** In place of `Once`, if several transactions with ids share the commit: see `sharedPending.ts`. */
	readonly Shared?: ReadonlyArray<string>;
}

export interface StoredMeta {
	/** How many locks this key has had; grows by one with every acquisition and survives release. */
	readonly Turn: number;
	/** Names of the migrations that `Data` has been through, in order. */
	readonly Migrations: ReadonlyArray<string>;
	/** A trade's pointer to its journal. */
	readonly PendingTransaction?: StoredPointer;
	/** Ids of committed trades, and of transactions and purchases that changed only this record: the newest 200. */
	readonly TransactionIds?: ReadonlyArray<string>;
	/** Token of a journal that a prepare must not point at any more. */
	readonly RefusedTransaction?: string;
	/** Token of the lock that was released last, until the next write. */
	readonly ReleasedToken?: string;
	/** Highest applied update per lockless writer. */
	readonly Flushed?: Readonly<Record<string, number>>;
	readonly FlushFloor?: number;
	/** Of a large record: what counts against its key's write quota. */
	readonly Traffic?: StoredTraffic;
	/** When the lock's holder last wrote, or released it, where somebody else has written the record since. */
	readonly Written?: StoredHolderWrite;
	/** Messages whose effect `Data` do not hold yet, the oldest first. */
	readonly Inbox?: ReadonlyArray<StoredMessage>;
	/** Ids of messages whose effect `Data` hold, the newest last. */
	readonly MessageIds?: ReadonlyArray<string>;
	/** The library whose fields stand beside Baton's, so that its servers leave the record alone. */
	readonly KeepsOut?: string;
	/** The game imports users without a record from another store, so an erasure has to forbid that. */
	readonly ImportsMissing?: boolean;
	/** Ids of the last restores, the newest first. */
	readonly RestoreIds?: ReadonlyArray<string>;
	/** Of a key that decides escrow requests. */
	readonly Escrow?: StoredEscrow;
	/** There are no data yet, only messages: see `inbox/sendTo.ts`. Whoever reads the record takes it for a new one. */
	readonly IsNew?: boolean;
}

/** A message to whoever has the record. It is either here, or its effect is in `Data`; never both, never neither. */
export interface StoredMessage {
	/** When it was sent, and its id: see `messageIds.ts`. */
	readonly Id: string;
	/** The name that the game has given to this kind of message. */
	readonly Name: string;
	readonly Value?: unknown;
	/** The transaction that sends it. The message counts once that transaction is committed and has removed this field. */
	readonly Tx?: string;
}

/** What a shared key knows of escrow requests. Times are Unix seconds on the store's clock. */
export interface StoredEscrow {
	/** Grows by one with every write of an escrow. */
	readonly Seq: number;
	/** No request of this time or earlier is decided any more: its answer may be in the archive. */
	readonly Floor: number;
	/** Until when servers have booked turns. */
	readonly Next?: number;
	/** When a server has last begun to archive old answers. */
	readonly Swept?: number;
	/** By the ids of the requests. False: it was not granted, and never will be. */
	readonly Answers: Readonly<Record<string, defined>>;
}

/** One write of a lock's holder. It says something only while the lock still has this turn and number. */
export interface StoredHolderWrite {
	readonly Turn: number;
	readonly Seq: number;
	/** Unix seconds on the store's clock. */
	readonly Time: number;
}

export interface StoredTraffic {
	/** The size of the last write. The store tells its time. */
	readonly Bytes: number;
	/** The bytes of the writes before it, by the Unix second until which they count. Oldest first. */
	readonly Earlier: ReadonlyArray<readonly [ends: number, bytes: number]>;
}

export interface StoredPointer {
	readonly Key: string;
	readonly Token: string;
}
