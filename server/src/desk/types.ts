/** Which records a desk works on, and how it reaches them. */
export interface DeskOptions {
	/** The name of the game's driver, as in `new DataDriver({ name })`. */
	readonly store: string;
	/** The driver's option `scope`, if it has one. */
	readonly scope?: string;
	/** The key of a user's record, with `{UserId}` in it. Only if the driver has the option `key`. */
	readonly key?: string;
	/**
	 * Who gets messages. `driver`: a function of `driver.message`. `handler`: ProfileStore's `MessageHandler` or ProfileService's
	 * `GlobalUpdates`, for games on these libraries or on Baton's modules of these names. Default: `driver`, with a warning if
	 * a record is shared with these libraries.
	 */
	readonly sendTo?: Recipient;
	/** The experience. With a `recordServer`, it is only used to reach game servers and what they have not saved. */
	readonly openCloud?: OpenCloudAccess;
	/** Baton's record server, if the game keeps its records there. */
	readonly recordServer?: RecordServerAccess;
	/** The most reads in a minute, and the most writes. Default: Open Cloud's 300. On a record server, both together, and no limit. */
	readonly requestsPerMinute?: number;
	/**
	 * The file to which each write is appended, or false for none. If it cannot be written, nothing else is. Default:
	 * `baton-audit.jsonl`, and only a warning then.
	 */
	readonly auditLog?: string | false;
	/** Who acts, for the audit log. Default: the user and the name of this computer. */
	readonly actor?: string;
}

export type Recipient = "driver" | "handler";

export interface OpenCloudAccess {
	/** An API key of the Creator Hub. */
	readonly apiKey: string;
	/** The id of the experience, which is not that of its start place. */
	readonly universeId: string | number;
	/** For tests: another address than Roblox's. */
	readonly url?: string;
}

export interface RecordServerAccess {
	/** As in `httpBackend({ url })`, such as `https://data.example.com/records`. */
	readonly url: string;
	readonly token: string;
}

export interface LookOptions {
	/** Whether the server that has the record saves it first. That takes up to 6 s. Default: false. */
	readonly savesFirst?: boolean;
	/** Shows the last version up to this moment. `writtenAt` is its own time, which may be long before. */
	readonly at?: Date;
	/** The id of a message, for `usedAt`. It does not go with `at`. */
	readonly messageId?: string;
}

/** What is stored for a user, or under a key. */
export interface Look {
	readonly key: string;
	/** `other`: no record of Baton, ProfileStore or ProfileService, or one of a newer Baton. */
	readonly kind: "record" | "nothing" | "other";
	/** Why it is no record, or why its data are not certain. */
	readonly problem?: string;
	/** As the next load finds them, but before the game's migrations and the messages that wait. */
	readonly data?: unknown;
	readonly userIds: ReadonlyArray<number>;
	readonly writtenAt?: Date;
	/** The names of the migrations that the data have been through. */
	readonly migrations: ReadonlyArray<string>;
	/** The server that has the record now. */
	readonly holder?: Holder;
	/** What came of `savesFirst`, if a server has the record. `silent`: it had nothing to save, or does not answer. */
	readonly fresh?: "saved" | "silent" | "untold";
	/** A trade or transaction that the next load finishes. */
	readonly unfinished?: Unfinished;
	/** The messages that the player gets next. */
	readonly waiting: ReadonlyArray<WaitingMessage>;
	/** `shared`: Baton shares the record with ProfileStore and ProfileService. `unmoved`: only they have written it. */
	readonly sharing?: "shared" | "unmoved";
	/** The messages that wait for ProfileStore's `MessageHandler` or among ProfileService's `GlobalUpdates`, if any do. */
	readonly forHandler?: ReadonlyArray<HandlerMessage>;
	/** ProfileService's `MetaData.MetaTags`, if there are any. */
	readonly metaTags?: object;
	/** The player's open requests of escrows and stocks, the oldest first, if there are any. */
	readonly requests?: ReadonlyArray<OpenRequest>;
	/** Of a key that escrows have written: how many answers it holds for players who may not have them yet. */
	readonly answers?: number;
	/** When the record has got the message of the option `messageId`, if it remembers that. A send would then be `repeated`. */
	readonly usedAt?: Date;
}

/** A payment that is taken, and neither answered nor refunded. The server that has the player, or gets it next, settles it. */
export interface OpenRequest {
	readonly id: string;
	/** Of its escrow or stock. */
	readonly name: string;
	/** The shared key that decides it; for a stock, its name. */
	readonly key: string;
	readonly madeAt: Date;
	/** What the game's `take` has returned. */
	readonly order: unknown;
	/** Of a stock: how many shards it has. */
	readonly shards?: number;
}

/** An open request that a restore or an erasure drops or brings back. */
export interface TouchedRequest extends OpenRequest {
	/** What a stock has granted it, if the shard still holds that answer. */
	readonly serial?: number;
}

/** Serials of one shard: from `first` to `last`, `step` apart. These three are missing if the stock's first shard is. */
export interface Serials {
	readonly stock: string;
	readonly count: number;
	readonly first?: number;
	readonly last?: number;
	readonly step?: number;
}

/** What a restore or an erasure does to escrows and stocks, whose other side it leaves as it is. No list is empty. */
export interface EscrowEffects {
	/** A player's open requests that go. Their keys keep what they have been paid, and nobody gets the goods. */
	readonly droppedRequests?: ReadonlyArray<TouchedRequest>;
	/** Those that are open again. Each is refunded unless its key still knows a grant. */
	readonly reopenedRequests?: ReadonlyArray<TouchedRequest>;
	/** Of a shared key: the ids of granted requests that its data lose, as far as it still holds their answers. */
	readonly undoneGrants?: ReadonlyArray<string>;
	/** Of a stock's shard: what it has sold, and sells again. */
	readonly repeatedSerials?: Serials;
}

export interface HandlerMessage {
	readonly message: unknown;
	/** As it was given to `send`. */
	readonly id?: string;
}

export interface Holder {
	/** Its `game.JobId`. */
	readonly server: string;
	readonly wroteAt: Date;
	/** If the server has not written by then, it has crashed, and other servers may take the record. */
	readonly deadAt: Date;
	/** Whether a transaction has the record, for some seconds, and no player. */
	readonly isForTransaction: boolean;
}

export interface Unfinished {
	readonly kind: "trade" | "transaction";
	readonly id: string;
	/** `unknown`: its own record is gone or cannot be read. */
	readonly outcome: "committed" | "aborted" | "undecided" | "unknown";
	/** The records of a trade. */
	readonly keys?: ReadonlyArray<string>;
}

export interface WaitingMessage {
	readonly name: string;
	readonly value?: unknown;
	readonly sentAt: Date;
	/** As it was given to `send`. */
	readonly id?: string;
	/** Whether it belongs to a transaction that is not finished. */
	readonly isBound: boolean;
}

export interface Version {
	readonly version: string;
	readonly createdAt: Date;
	/** Whether the record was removed then. */
	readonly deleted: boolean;
}

/** What a write has done. Its promise also serves where a `Promise<void>` is wanted. */
export type Outcome<T> = T & void;

export interface SendOptions {
	/**
	 * Whether the message may wait where no record is; if not, the error is `not_found`. Default: under a user's key, and with a
	 * warning under a key such as `Guild_2`, but not under what reads like a spoiled user id or a user's name.
	 */
	readonly create?: boolean;
}

export interface Sent {
	readonly key: string;
	/** If not, the message waits for a first join. That never comes if the user id or the store is wrong. */
	readonly hasRecord: boolean;
	/** Whether a server has the record, so that the message takes effect within seconds. */
	readonly isOnline: boolean;
	/** That server runs the original ProfileStore or ProfileService, so it finds the message only at its next save. */
	readonly isOnOldServer?: true;
	/** The message waits for a `DataDriver`, in a record that is shared with ProfileStore: see `sendTo`. */
	readonly isShared?: true;
	/** The id was used before, at `usedAt`. Nothing new was sent. */
	readonly repeated: boolean;
	readonly usedAt?: Date;
}

export interface RestoreOptions {
	/** Makes it count once: a record remembers its last 10. 1 to 50 bytes. Default: a new one. */
	readonly id?: string;
	/** Refuses any other version than that of this time, as a preview has given it. */
	readonly versionAt?: Date;
	/** Takes this trade for aborted, if its outcome is no longer stored. The error `unresolved_transaction` names it. */
	readonly abandonTransaction?: string;
}

/** What a restore, or its undoing, does to a record. */
export interface Restoration extends EscrowEffects {
	readonly key: string;
	readonly data: unknown;
	/** The version's own time. It may be long before the moment that was asked for. */
	readonly versionAt: Date;
	/** The ids of messages, purchases and trades whose effect goes. They stay used. */
	readonly takenBack: ReadonlyArray<string>;
	/** It was done before, so nothing changes. */
	readonly repeated: boolean;
}

export interface RestorePreview extends Restoration {
	readonly now: Look;
	/** ProfileService's meta tags after the restore, if there are any. */
	readonly metaTags?: object;
	/** The open requests after the restore, if there are any. They replace those of `now`. */
	readonly requests?: ReadonlyArray<OpenRequest>;
}

export interface Restored extends Restoration {
	/** For `undo`. */
	readonly id: string;
	/** The server whose lock was taken without its answer. What it had not saved is lost, also to `undo`. */
	readonly droppedTailOf?: string;
	/** If `repeated`: what the first call did, as long as its copy for an undo is kept. */
	readonly first?: Pick<Restored, "versionAt" | "takenBack" | "droppedTailOf" | keyof EscrowEffects>;
}

export interface EraseOptions {
	/** On the record server: also erases the user from all other stores and all old versions, for good. Default: false. */
	readonly purge?: boolean;
	/** Names the erasure in the audit log, such as by its ticket. */
	readonly id?: string;
}

export interface ErasePreview extends EscrowEffects {
	/** The user's record. */
	readonly now: Look;
	/** The keys that would be removed, with save slots and copies for undo. */
	readonly records: ReadonlyArray<string>;
}

export interface Erased extends EscrowEffects {
	/** The keys that were removed. None if the user id or the store is wrong. */
	readonly records: ReadonlyArray<string>;
	/** How many copies were taken out of the journals of crashed trades. */
	readonly copies: number;
	/** Keys that look like the user's save slots, but are not tagged with that user alone. They stay. */
	readonly skipped: ReadonlyArray<string>;
	/** A server that may keep unsaved play of the user in Roblox's data store, which a desk without `openCloud` cannot reach. */
	readonly tailLeftOn?: string;
	/** What `purge` has removed besides. `shared` are records that are about others, too, and stay. */
	readonly purged?: {
		readonly records?: number;
		readonly versions?: number;
		readonly shared: ReadonlyArray<{ readonly store: string; readonly scope: string; readonly key: string }>;
	};
}

/** How many records of trades and transactions a sweep has found, and what became of them. */
export interface Swept {
	/** Of trades, removed. */
	readonly journals: number;
	/** Of transactions, removed. */
	readonly markers: number;
	/** A player who has not come back since may need them. */
	readonly kept: number;
	/** Not a day old. */
	readonly young: number;
	/** Not looked at, since the store did not answer. */
	readonly failed: number;
	/** Players' data that nobody needs, taken out of the journals that are kept. */
	readonly copies?: number;
	/** With `undoDays`: copies for undoing restores, removed. */
	readonly undoCopies?: number;
}

export interface SweepOptions {
	/** Only counts what could be removed. Default: false. */
	readonly dryRun?: boolean;
	/** Also removes the copies for undoing restores that are older than so many days. That lists all keys of the store. */
	readonly undoDays?: number;
	/** Default: 150, half of what Roblox allows Open Cloud to read or write. The record server has no limit. */
	readonly requestsPerMinute?: number;
	readonly onProgress?: (done: number, all: number) => void;
}

/** What went wrong, as one of Baton's error types, such as `not_found`, `invalid_record` or `roblox`. */
export class DeskError extends Error {
	public constructor(
		public readonly type: string,
		message: string,
	) {
		super(message);
		this.name = "DeskError";
	}
}

/** What `reopen` has found. */
export interface Reopened {
	readonly key: string;
	/** `open`: nothing was in the way. `unshared`: the key holds no record that Baton shares. Only `reopened` has written. */
	readonly state: "reopened" | "open" | "unshared";
	/** If the key held only messages for a `DataDriver`: how many now wait for the libraries' handlers instead. */
	readonly movedMessages?: number;
}
