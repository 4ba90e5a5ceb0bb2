/**
 * The stored form of a profile, one for each key. Field names must not change. It is in at most one transaction
 * (`Pending`) or trade (`Meta.PendingTransaction`) at a time. Other top-level fields belong to another library, and are
 * preserved.
 */
export interface StoredRecord {
	/** The game's data, in the format that `Meta.Migrations` names. */
	readonly Data: unknown;
	readonly Lock?: StoredLock;
	readonly Pending?: StoredPending;
	readonly Meta: StoredMeta;
}

/** The `Kind` of a trade's journal, which is stored in the same DataStore as the records. */
export const JOURNAL_KIND = "CKTransaction";

/** A session lock, or with `Tx` a transaction's short lock on a lockless key. */
export interface StoredLock {
	/** The JobId of the server that holds the lock. */
	readonly JobId: string;
	/** A GUID that is new for each acquisition. */
	readonly Token: string;
	/** The number of this acquisition of the key. It equals `Meta.Turn`. */
	readonly Turn: number;
	/**
	 * The sequence number of the last write under this lock. A write with a number that is not higher changes nothing.
	 */
	readonly Seq: number;
	/** The time of that write, in Unix seconds on the holder's wall clock. */
	readonly Time: number;
	/** True while the holder's heartbeats succeed. A missing heartbeat then proves that it has stopped. */
	readonly Presence?: boolean;
	/**
	 * True if this lock stands for the session of a server that runs the original ProfileStore or ProfileService. Only
	 * that library's rules can end it. It is derived from `MetaData.ActiveSession`, and never stored.
	 */
	readonly Foreign?: boolean;
	readonly Tx?: boolean;
	/** With `Tx`: the lock's lifetime in seconds, if it differs from the default. */
	readonly Expires?: number;
}

/** The new data that a transaction has prepared for this record. It is applied only if the transaction commits. */
export interface StoredPending {
	readonly Id: string;
	readonly Data: unknown;
	readonly Migrations: ReadonlyArray<string>;
	/** The JobId of the transaction's coordinator. */
	readonly JobId: string;
	/** Seconds that lockless readers wait before they abort the transaction, if that differs from the default. */
	readonly Expires?: number;
	/** The transaction's `id` option. The record remembers it if the transaction commits. */
	readonly Once?: string;
	/** The ids of all transactions that share this commit, used instead of `Once` if there are several. */
	readonly Shared?: ReadonlyArray<string>;
}

export interface StoredMeta {
	/** The number of locks that this key has had. It grows with each acquisition, and stays after a release. */
	readonly Turn: number;
	/** Names of the migrations that `Data` has been through, in order. */
	readonly Migrations: ReadonlyArray<string>;
	/** Points to the journal of an unfinished trade. */
	readonly PendingTransaction?: StoredPointer;
	/** The ids of the last 200 commits and of up to 20 older purchases, oldest first, so that none is applied twice. */
	readonly TransactionIds?: ReadonlyArray<string>;
	/**
	 * The token of a trade that recovery has finished before its pointer reached this record. If that write arrives
	 * late it is rejected, since it would point to a deleted journal (rule 5.3).
	 */
	readonly RefusedTransaction?: string;
	/** The token of the last released lock, until another lock is taken or the data changes. */
	readonly ReleasedToken?: string;
	/** For a lockless record: the number of the last applied flush of each writer (see `flushNumbers.ts`). */
	readonly Flushed?: Readonly<Record<string, number>>;
	readonly FlushFloor?: number;
	/** Only in large records: the recent writes that count against the key's quota. */
	readonly Traffic?: StoredTraffic;
	/** The time of the holder's last write or release, if another server has written the record since. */
	readonly Written?: StoredHolderWrite;
	/** The messages that have not been applied to `Data` yet, oldest first. */
	readonly Inbox?: ReadonlyArray<StoredMessage>;
	/** The ids of the messages that were applied to `Data`, oldest first. */
	readonly MessageIds?: ReadonlyArray<string>;
	/**
	 * For each message that a restore has put back into the inbox, by id: a time at which it had already arrived, in
	 * Unix seconds on the store's clock (see `inbox/earlierData.ts`).
	 */
	readonly Returned?: Readonly<Record<string, number>>;
	/** The name of the library whose fields the record also has, so that its servers do not overwrite the record. */
	readonly KeepsOut?: string;
	/**
	 * True if the game imports users without a record from another store. Erasing this user must then also block that
	 * import, or the old data would come back.
	 */
	readonly ImportsMissing?: boolean;
	/** The ids of the most recent restores, newest first. */
	readonly RestoreIds?: ReadonlyArray<string>;
	/** Only in a shared key that decides escrow requests. */
	readonly Escrow?: StoredEscrow;
	/** True if the key holds only messages (see `inbox/sendTo.ts`). Readers treat it as having no record. */
	readonly IsNew?: boolean;
}

/**
 * A message in a record's inbox. The write that applies it to `Data` also removes it, so it takes effect exactly once.
 */
export interface StoredMessage {
	/** The time at which it was sent, followed by its id. See `messageIds.ts`. */
	readonly Id: string;
	/** The name that the game passed to `driver.message`. */
	readonly Name: string;
	readonly Value?: unknown;
	/**
	 * The id of the transaction that sends it. The message can be applied only after that commits and this field is
	 * removed.
	 */
	readonly Tx?: string;
}

/** A shared key's escrow state. Times are Unix seconds on the store's clock. */
export interface StoredEscrow {
	/** Grows by one with every write of an escrow. */
	readonly Seq: number;
	/**
	 * This key no longer decides requests made at or before this time, because their entries may have been moved from
	 * `Answers` to the archive (rule X11).
	 */
	readonly Floor: number;
	/**
	 * The end of the last reserved time slot on this key. Each escrow write reserves one for its server, so that
	 * servers space their writes instead of conflicting.
	 */
	readonly Next?: number;
	/** When a server last began to archive old answers. */
	readonly Swept?: number;
	/** The answer to each request, by id. False means that it was not granted, and never will be. */
	readonly Answers: Readonly<Record<string, defined>>;
}

/**
 * When the lock's holder last wrote the record. It is stored when another server writes the record, which changes the
 * key's `UpdatedTime`. Valid only while the lock still has this `Turn` and `Seq`.
 */
export interface StoredHolderWrite {
	readonly Turn: number;
	readonly Seq: number;
	/** Unix seconds on the store's clock. */
	readonly Time: number;
}

export interface StoredTraffic {
	/** The size of the last write, in bytes. Its time is the key's `UpdatedTime`. */
	readonly Bytes: number;
	/**
	 * The bytes of earlier writes, each with the Unix second until which they count against the quota. Oldest first.
	 */
	readonly Earlier: ReadonlyArray<readonly [ends: number, bytes: number]>;
}

export interface StoredPointer {
	readonly Key: string;
	readonly Token: string;
}
