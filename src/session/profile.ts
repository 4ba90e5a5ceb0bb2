import { Draft, EditPath } from "./editing";
import { FieldOf, NumberFieldOf } from "./fields";
import { BatonError } from "../errors";
import { DeepReadonly } from "../data/deepReadonly";
import { Result } from "../result";
import { Subscribable } from "../util/signal";

/**
 * The data of one player, or of another record that `driver.load` has opened. Only this server may change them, with
 * `increment`, `set`, `edit` or `update`. Baton saves the changes during play, and when the profile is released.
 */
export interface Profile<T extends object> {
	/** The key of the record, such as `Player_123`. */
	readonly key: string;
	/** The data now, with the outcome of a trade that is still being stored. Write with `edit`. Buffers are copies. */
	readonly data: DeepReadonly<T>;
	/** Whether `update` still works. False after a release, and when another server has taken the record. */
	readonly active: boolean;
	/** The player whose data these are. Undefined if `driver.load` has opened the profile. */
	readonly player?: Player;
	/** The user ids that Roblox keeps with the record, for the right to erasure. Undefined keeps those that are stored. */
	readonly userIds?: ReadonlyArray<number>;
	/** Fires when the data have changed, also when an aborted trade or transaction is undone. */
	readonly onChanged: Subscribable<[data: DeepReadonly<T>, previous: DeepReadonly<T>]>;
	/** Fires when a save has worked. */
	readonly onSaved: Subscribable<[]>;
	/** Fires when the profile is released: other servers can load the record. */
	readonly onReleased: Subscribable<[]>;
	/**
	 * Fires when another server asks for the record, if the profile has no player. Call `release` if you no longer need it.
	 * Baton releases the profile of a player by itself, because the player has joined the other server.
	 */
	readonly onReleaseRequested: Subscribable<[requesterJobId: string]>;
	/** Fires when another server has taken the record. The error's `changes` tell what became of the last changes. */
	readonly onLockLost: Subscribable<[BatonError]>;

	/**
	 * Adds `amount`, which may be negative, to a top-level number. It copies no other data, so it suits what happens often.
	 * Does not yield. Throws if an argument has the wrong type. Errors: as {@link update}; `invalid_data` also if the field
	 * is unknown or no number.
	 */
	increment<D>(this: { readonly data: D }, field: NumberFieldOf<D>, amount: number): Result<DeepReadonly<T>>;

	/**
	 * Gives a top-level field a new value of the same type. A table is copied, but no other data are. Does not yield. Throws
	 * if `field` is no string. Errors: as {@link update}; `invalid_data` also if the field is unknown or of another type.
	 */
	set<D, K extends FieldOf<D>>(this: { readonly data: D }, field: K, value: D[K]): Result<DeepReadonly<T>>;

	/**
	 * Changes the data in place. `change` gets a draft, a writable copy; what it returns is ignored. Afterwards, writing to
	 * the draft or to a table that was put into it changes nothing. With large data, give a `path`: then only the top table
	 * and the tables along it are copied and writable. Does not yield. Throws and fails as {@link update} does.
	 *
	 * While `edit`, `editing` or `ctx.edit` has a draft of this profile, `edit`, `increment` and `set` change that draft. They
	 * are stored or undone with it, and `data` shows the draft as of the last such call.
	 */
	edit(change: (data: Draft<T>) => void, path?: EditPath): Result<DeepReadonly<T>>;

	/**
	 * Changes the data. `change` gets the data and returns the new data. If it returns the same table, nothing changes,
	 * except what `change` has written to buffers. Data that cannot be stored, or that the driver's `check` refuses,
	 * change nothing. Baton saves the new data later. `save` does so at once.
	 *
	 * `change` must not yield or call methods of this profile. If it throws, `update` throws, and nothing changes.
	 * Does not yield: during a trade, transaction or purchase the change goes on top of its outcome. Baton warns of refusals.
	 *
	 * Errors: `invalid_data` (with `path`; the profile keeps its data and stays usable), `released`, `lock_lost`,
	 * `undecided` if a partner has left an undecided transaction, `unresolved_transaction` after an unfinished trade.
	 */
	update(change: (data: DeepReadonly<T>) => DeepReadonly<T> | T): Result<DeepReadonly<T>>;

	/**
	 * Saves the data now. Yields until they are stored. Answers at once if nothing has changed since the last save. Waits
	 * for a trade, transaction or purchase of this profile, and up to 5 s for those of others.
	 *
	 * Errors: `roblox` if the data store still fails after 1, 2, 4 and 8 s. Baton then keeps trying, and nothing is lost
	 * while the server runs. `undecided` while Baton does not know whether its last transaction is committed. Also
	 * `lock_lost`, `released` and `unresolved_transaction`, as in {@link update}.
	 */
	save(): Result<undefined>;

	/**
	 * Saves the data for the last time, and lets other servers have the record. First it waits for a trade or transaction
	 * of the profile, and runs the `onReleasing` handlers. Yields until the data are stored. Does nothing if the profile
	 * is released already. Inside an `onReleasing` handler or a cleanup of `observe`, it does nothing and does not yield.
	 *
	 * Errors: `roblox` if the data store still fails after 1, 2, 4 and 8 s. Baton then keeps trying until the server ends.
	 * `lock_lost`. `unknown_outcome` if the data store did not answer, and another server has had the record since: the last
	 * changes may be lost. `undecided` if Baton does not know whether the last transaction is committed. If it is not,
	 * changes that were not saved before it are lost. `unresolved_transaction` if edits were dropped with a commit.
	 */
	release(): Result<undefined>;

	/**
	 * Takes the record back after a release, for example if a teleport has failed. That works only if no other server has
	 * written the record since. Until then `update` answers `released`. Yields.
	 *
	 * Errors: `lock_lost` if another server has had the record since: the player is kicked. `already_loaded` if this server
	 * has loaded the key again. `player_left`, `released` if the player leaves meanwhile. `released`, too, if `driver.load`
	 * has had the profile since the player left. `profile_closed`. `roblox` if the data store fails: the profile stays
	 * released. `undecided` and `unresolved_transaction` if its last trade or transaction was not finished: use
	 * `driver.load`.
	 *
	 * If the store or an unfinished trade makes it fail, and the key is not open again 15 s later, the player is kicked.
	 */
	reacquire(): Result<undefined>;

	/**
	 * Calls `handler` when one part of the data has changed, with its new and its old value. `pick` tells which part, such
	 * as `(data) => data.coins`. Two tables with the same content count as the same. Returns a function that removes the
	 * handler.
	 */
	onChangeOf<V>(pick: (data: DeepReadonly<T>) => V, handler: (now: V, before: V) => void): () => void;

	/**
	 * Calls `handler` before the last save: the last chance to call `update`. It must not yield. If it throws, a warning
	 * says so, and the save goes on. Returns a function that removes the handler.
	 */
	onReleasing(handler: (profile: Profile<T>) => void): () => void;
}
