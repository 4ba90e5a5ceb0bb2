import { RecordVersion } from "../backend/backend";
import { checkName } from "../backend/limits";
import { BatonError } from "../errors";
import { Message } from "../message/message";
import { OpenMessage } from "../message/openMessage";
import { LocklessProfile } from "../lockless/locklessProfile";
import { Platform } from "../platform/platform";
import { robloxPlatform } from "../platform/roblox";
import { DeepReadonly } from "../data/deepReadonly";
import { idOrKey, UserLike } from "../platform/user";
import { listVersions } from "../repair/history";
import { err, ok, Result } from "../result";
import { forMessage } from "../session/editing";
import { OpenProfile } from "../session/openProfile";
import { Profile } from "../session/profile";
import { isInUse } from "../session/session";
import { Session } from "../session/session";
import { Transactable } from "../transaction/context";
import { TransactionOptions, TransactionOutcome } from "../transaction/options";
import { positional } from "../transaction/positional";
import { stayOutside } from "../util/deciding";
import { inOwnThread } from "../util/ownThread";
import { Signal, Subscribable } from "../util/signal";
import { SHUTDOWN } from "../util/timing";
import { DriverParts } from "./driverParts";
import { Kernel } from "./kernel";
import { DriverOptions, LoadOptions, PeekOptions, readLoadOptions, readOptions, readPeekOptions } from "./options";
import { Observers, ProfileObserver } from "./observers";
import { PlayerSessions } from "./playerSessions";
import { haveSaved, peek } from "./peeking";
import { OpenRequest } from "./profileOpener";
import { ErasureTemplate, eraseUser, templateOf } from "./erase";
import { heedRestarts } from "./restartNotice";
import { saveAll } from "./saveAll";
import { ServerState, serverState } from "./serverState";
import { checkMoment, peekAt, restoreAt } from "./versions";

/** How many versions `listVersions` gives where it is not told. */
const VERSIONS = 100;
/**
 * Loads and saves the data of all players, in one data store. Make a driver when the server starts, connect to its
 * events, then `attach` it. A server has one driver for each name and scope.
 */
export class DataDriver<T extends object> {
	/** Fires when a player's profile is loaded. Connect before `attach`. Elsewhere, use `observe`. */
	public readonly onReady: Subscribable<[player: Player, profile: Profile<T>]>;
	/** Fires when a player's data could not be loaded. The player is kicked right after. */
	public readonly onLoadFailed: Subscribable<[player: Player, cause: BatonError]>;
	/**
	 * Fires when this server has stored a user's data, also if the user is not here. `data` are undefined if they were
	 * erased.
	 */
	public readonly onSaved: Subscribable<[userId: number, data: DeepReadonly<T> | undefined]>;
	/** The name of the data store. */
	public readonly name: string;
	/** Roblox's services, or those that a test has given. */
	public readonly platform: Platform;

	private readonly readySignal: Signal<[player: Player, profile: Profile<T>]>;
	private readonly failedSignal: Signal<[player: Player, cause: BatonError]>;
	private readonly observers: Observers<T>;
	private readonly server: ServerState;
	private readonly parts: DriverParts<T>;
	/** As in `ServerState.enter`. */
	private readonly closeBy: (deadline: number) => boolean;
	private kernel?: Kernel;
	private sessions?: PlayerSessions<T>;

	/**
	 * Makes the driver. Does not read, write or yield. Throws if an option is wrong, or if this server already has a
	 * driver of the same name and scope.
	 */
	public constructor(options: DriverOptions<T>) {
		const settings = readOptions(options);
		const platform = settings.platform ?? robloxPlatform();
		const taskLibrary = platform.task;
		this.platform = platform;
		this.name = settings.name;
		this.server = serverState(platform);
		const given = typeIs(settings.handoff, "table") ? settings.handoff.jobId : undefined;
		const jobId = settings.jobId ?? given ?? this.server.jobId;
		if (given !== undefined && given !== jobId) {
			// Its locks would name a server that nobody hears from, which others would take for stopped.
			error(`Baton: DataDriver: option "jobId" is "${jobId}", but that of the given handoff is "${given}"`, 3);
		}
		this.readySignal = new Signal(taskLibrary);
		this.failedSignal = new Signal(taskLibrary);
		this.observers = new Observers(taskLibrary);
		this.onReady = this.readySignal;
		this.onLoadFailed = this.failedSignal;
		const parts = new DriverParts(settings, platform, this.server, jobId, {
			handOver: (session, isForNobody) => this.sessions?.handOver(session, isForNobody),
			hasLeft: (player) => this.sessions?.hasLeft(player) === true,
			onLost: (session) => this.sessions?.profileLost(session),
			onReacquire: (session, failure) => this.sessions?.afterReacquire(session, failure),
			onBarred: (session) => this.profileBarred(session),
		});
		this.parts = parts;
		this.onSaved = parts.onSaved;
		this.closeBy = (deadline) => parts.closeBy(deadline).success && !parts.context.trades.mayLand();
		const { place } = parts.context.store;
		const playing = (): Array<Profile<T>> =>
			parts.slots
				.sessions()
				.mapFiltered(({ profile }) => (profile.active && profile.player !== undefined ? profile : undefined));
		if (!this.server.enter(place, this.closeBy, playing)) {
			error(
				`Baton: this server has a DataDriver named "${place}" already; use that one, or another name or scope. ` +
					`A store of Baton's ProfileStore or ProfileService counts too: replace it with the driver`,
				3,
			);
		}
		parts.link.enter();
		parts.messages.start();
	}

	/**
	 * Starts the driver. From now on Baton loads the profile of each player who is here or joins. It releases the profile
	 * when the player leaves or the server closes. `kernel` is for game frameworks: leave it out otherwise. Does not
	 * yield. Throws if the driver is attached already, or closed.
	 */
	public attach(kernel: Kernel = this.server.sharedKernel()): void {
		if (this.sessions !== undefined) error(`Baton: driver "${this.name}" is attached already`, 2);
		// A game that is still starting cannot know that its server closes: then the driver is attached, and loads nothing.
		if (this.server.isClosing()) this.parts.context.isClosing = true;
		else if (this.parts.context.isClosing)
			error(`Baton: driver "${this.name}" is closed and cannot be attached`, 2);
		this.kernel = kernel;
		// Connections end with the script whose thread has made them.
		inOwnThread(this.platform, () => {
			this.begin();
			if (!this.parts.context.isClosing) this.parts.link.start(kernel.scheduler);
			heedRestarts(this.parts.context, this.parts.slots);
			this.sessions = new PlayerSessions(this.parts, kernel, this.readySignal, this.failedSignal, this.observers);
			this.sessions.start();
		});
	}

	/**
	 * Opens the record of `key`, a user id or the record's key, or makes a new one. Release the profile when you are done.
	 * `attach` does this for players by itself. Yields.
	 *
	 * If another server has the record, the load fails at once, unless you set `options.waitForLock`. If the data store
	 * fails, Baton tries again for up to `lockWaitSeconds`. A load that fails leaves the record as it was.
	 *
	 * Errors: `invalid_key`, `already_loaded`, `profile_locked`, `invalid_record`, `outdated`, `migration_mismatch`,
	 * `migration_failed`, `invalid_data`, `unresolved_transaction`, `recovery_failed`, `tx_marker_invalid`,
	 * `profile_closed`, `roblox`. Throws if an option is unknown.
	 */
	public load(key: number | string | UserLike, options: LoadOptions = {}): Result<Profile<T>> {
		stayOutside(this.platform, "driver.load", "Load before it");
		const request = this.requestOf(key, readLoadOptions("driver.load", options));
		const loaded = request.success ? this.parts.opener.open(request.value) : request;
		if (loaded.success) return ok(loaded.value.profile);
		this.parts.context.gate.hints.loadFailed(request.success ? request.value.key : tostring(key), loaded.error);
		return loaded;
	}

	private requestOf(key: number | string | UserLike, options: LoadOptions): Result<OpenRequest> {
		const { userIds, waitForLock, handoffSeconds, abandonTransaction } = options;
		const who = idOrKey(key);
		const named = this.parts.keys.of(key);
		if (!named.success) return named;
		this.begin();
		return ok({
			key: named.value,
			userIds: userIds ?? (typeIs(who, "number") ? [who] : undefined),
			waitsForLock: waitForLock === true,
			localSeconds: handoffSeconds ?? this.parts.settings.localHandoffSeconds ?? 0,
			abandons: abandonTransaction,
			isWanted: () => true,
		});
	}

	/**
	 * Opens the record of `key` so that many servers can change it, such as a guild's bank. Each call gives another profile
	 * with the same data. Close it when you are done. The others stay open. Roblox keeps at most 4 `userIds` with the
	 * record, for the right to erasure. Reads nothing. Does not yield. Throws if `userIds` are not user ids.
	 *
	 * Errors: `invalid_key`, `already_loaded` if this server has the key by `load`, `profile_closed`.
	 */
	public lockless(key: string, userIds?: ReadonlyArray<number>): Result<LocklessProfile<T>> {
		readLoadOptions("driver.lockless", { userIds });
		const named = this.parts.keys.of(key);
		if (!named.success) return named;
		const details = { store: this.name, key };
		this.server.bindClose();
		if (this.parts.context.isClosing) {
			return err(new BatonError("profile_closed", `Baton: driver "${this.name}" is closing`, details));
		}
		if (this.parts.slots.get(key) !== undefined) return err(this.parts.opener.takenError(key)!);
		const profile = this.parts.lockless.obtain(key, userIds);
		this.begin();
		return ok(profile);
	}

	/**
	 * Defines a message that can change the data of any player: here, on another server, or offline. `apply` gets the data
	 * and the message, and returns the new data. It must not yield, and must use nothing but its two arguments: it may run
	 * on another server, and more than once. Define every message on every server, before `attach`. Never change what a
	 * message does. `name` has 1 to 50 bytes. Does not yield. Throws if the name is taken, or after `attach`.
	 *
	 * If `apply` throws, or Baton refuses its data, the message waits, and a warning says so. Each load tries it again. It
	 * also waits on servers with an older version of the game, which do not know it.
	 */
	public message<M>(name: string, apply: (data: DeepReadonly<T>, message: M) => DeepReadonly<T> | T): Message<M> {
		const problem = checkName("the name of a message", name);
		if (problem !== undefined) error(`Baton: driver.message: ${problem}`, 2);
		if (!typeIs(apply, "function"))
			error(
				"Baton: driver.message needs a function that gets the data and the message, and returns the new data",
				2,
			);
		if (this.sessions !== undefined) error(`Baton: define the message "${name}" before driver.attach`, 2);
		const { context, messages } = this.parts;
		if (!context.messages.define(name, forMessage(apply, this.platform)))
			error(`Baton: "${name}" is defined already`, 2);
		return new OpenMessage<M>(name, messages.messenger);
	}

	/** The open profile of `key`, a user id or a record's key. Undefined if this server has none. Does not yield. */
	public get(key: number | string | UserLike): Profile<T> | undefined {
		const named = this.parts.keys.of(key);
		const session = named.success ? this.parts.slots.get(named.value)?.session : undefined;
		return session !== undefined && isInUse(session) ? session.profile : undefined;
	}

	/** The player's profile. Undefined until it is loaded, and once it accepts no more edits. Does not yield. Throws before `attach`. */
	public profileOf(player: Player): Profile<T> | undefined {
		return this.attached("profileOf").profileOf(player);
	}

	/**
	 * Calls `handler` once for each player whose profile is open, now or later, each in a thread of its own. A function that it
	 * returns is called when that session ends: before the last save, unless the lock is lost. `reacquire` begins another
	 * session. Returns a function that stops this, and calls the functions that are left. Works before and after `attach`.
	 * Does not yield. Throws if `handler` is no function.
	 */
	public observe(handler: ProfileObserver<T>): () => void {
		if (!typeIs(handler, "function"))
			error("Baton: driver.observe needs a function that gets a player and the profile", 2);
		return this.observers.add(handler);
	}

	/**
	 * The player's profile. Yields until it is loaded. Throws before `attach`.
	 *
	 * Errors: `player_left`, those of `load`, and `released` or `lock_lost` if the profile is no longer open.
	 */
	public waitForProfile(player: Player): Result<Profile<T>> {
		return this.attached("waitForProfile").waitFor(player);
	}

	/**
	 * Saves and releases the player's profile, so that the next server does not wait for the session lock. Call it before
	 * `TeleportAsync`, and teleport only if it succeeds. Yields. Throws before `attach`.
	 *
	 * The profile is closed even if the release fails. Get it with `profileOf` first, and call `profile.reacquire()`
	 * whenever the player stays: after a failed release, an error from `TeleportAsync`, or `TeleportInitFailed`.
	 *
	 * Errors: `released` if the player has no open profile, and those of `profile.release`.
	 */
	public releaseForTeleport(player: Player): Result<undefined> {
		const profile = this.attached("releaseForTeleport").profileOf(player);
		// Inside a handler of the release, nothing is stored yet.
		if (profile?.active === true && OpenProfile.hostOf(profile)!.state.kind !== "parting") return profile.release();
		const message =
			`Baton: player ${player.Name} has no open profile in store "${this.name}"; ` +
			`do not teleport this player now`;
		return err(new BatonError("released", message, { store: this.name }));
	}

	/**
	 * Reads the stored data of `key`, a user id or a record's key. Works wherever the player is, and changes nothing.
	 * Undefined if nothing is stored. While the player plays, the data may be a few seconds old: with
	 * `options.savesFirst`, the player's server saves them first. `options.at` gives the data of an earlier moment.
	 * Yields.
	 *
	 * Errors: `invalid_key`, `invalid_record`, `outdated`, `migration_mismatch`, `migration_failed`, `invalid_data`,
	 * `unresolved_transaction`, `tx_marker_invalid`, `roblox`. With `at` also `unsupported` by the backend. Throws if
	 * an option is unknown, or `at` is not a time in the past.
	 */
	public peek(key: number | string | UserLike, options: PeekOptions = {}): Result<DeepReadonly<T> | undefined> {
		const { at, savesFirst } = readPeekOptions(options);
		if (at !== undefined) checkMoment('driver.peek: option "at"', at, this.platform.time(), 3);
		const named = this.parts.keys.of(key);
		if (!named.success) return named;
		if (at === undefined && savesFirst !== true) return peek(this.parts, named.value);
		if (at === undefined) stayOutside(this.platform, "driver.peek", "Read before it");
		const { store } = this.parts.context;
		// Restores and messages make the same reads, so those do not give way by themselves (rule X21).
		if (store.budget?.giveWayToAll() === false) return store.throttled(named.value);
		if (at !== undefined) return peekAt(this.parts.context, named.value, at);
		inOwnThread(this.platform, () => haveSaved(this.parts, named.value));
		return peek(this.parts, named.value);
	}

	/**
	 * Lists the stored versions of `key`, a user id or a record's key, the newest first. Roblox keeps the last version of
	 * every hour for 30 days. Yields.
	 *
	 * Errors: `invalid_key`, `unsupported` by the backend, `roblox`. Throws if `limit` is not a whole number, 1 or more.
	 */
	public listVersions(key: number | string | UserLike, limit = VERSIONS): Result<ReadonlyArray<RecordVersion>> {
		if (!typeIs(limit, "number") || !(limit >= 1) || limit % 1 !== 0) {
			error("Baton: driver.listVersions needs a limit that is a whole number, 1 or more", 2);
		}
		const named = this.parts.keys.of(key);
		return named.success ? listVersions(this.parts.context.store, named.value, limit) : named;
	}

	/**
	 * Puts the data of `key`, a user id or a record's key, back to what a load would have given at `unixSeconds`, and
	 * returns them. Today's data need not load. If the player is in the game, the call fails, unless you set
	 * `options.waitForLock`. Then the player is kicked. Yields.
	 *
	 * Errors: `not_found` if nothing was stored at that time, `unresolved_transaction` if the outcome of a trade of that
	 * time is no longer stored, `unsupported` by the backend, and those of `load`. After `roblox` the data may be restored.
	 * Throws if `unixSeconds` is not a time in the past, or an option is wrong.
	 */
	public restoreAt(
		key: number | string | UserLike,
		unixSeconds: number,
		options: LoadOptions = {},
	): Result<DeepReadonly<T>> {
		checkMoment("driver.restoreAt", unixSeconds, this.platform.time(), 3);
		stayOutside(this.platform, "driver.restoreAt");
		const request = this.requestOf(key, readLoadOptions("driver.restoreAt", options));
		if (!request.success) return request;
		return inOwnThread(this.platform, () =>
			restoreAt(this.parts, request.value, unixSeconds, (session) => this.sessions?.handOver(session, true)),
		);
	}

	/**
	 * Removes a user's record and save slots, or the record of a key, and copies that crashed trades have left. A save slot
	 * has a key like `Player_7_slot2`, and was loaded with `userIds` of that user alone. If the user is in the game, on any
	 * server, the user is kicked, and nothing more is stored. Other players keep what they have got from the user. You can
	 * call it again. Yields.
	 *
	 * Errors: `invalid_key`, `unsupported` by the backend, `roblox`. Something may be left then, so call it again.
	 */
	public erase(userId: number | string | UserLike): Result<undefined> {
		stayOutside(this.platform, "driver.erase");
		return eraseUser(this.parts, idOrKey(userId));
	}

	/**
	 * What to fill in on the Creator Hub (Data Stores Manager, RTBF Deletion), so that Roblox erases a user's record by
	 * itself. Roblox does not remove copies that crashed trades have left. {@link erase} does. Does not yield.
	 */
	public erasureTemplate(): ErasureTemplate {
		return templateOf(this.parts);
	}

	/**
	 * Changes several profiles of this driver together, or none of them. `change` gets a list with the data of each profile.
	 * It returns a list with the new data in the same order, or false to cancel. The rest is as with `transaction`. Yields.
	 */
	public transaction(
		profiles: ReadonlyArray<Transactable<T>>,
		change: (data: ReadonlyArray<DeepReadonly<T>>) => ReadonlyArray<DeepReadonly<T> | T> | false,
		options?: TransactionOptions,
	): Result<TransactionOutcome> {
		return positional(profiles, change, options, this.parts.context.store);
	}

	/**
	 * Saves all profiles that have changed, at the same time. Yields until that is done. Returns how many there were.
	 *
	 * Errors: that of the first profile that could not be saved. Its message says how many could not be saved.
	 */
	public saveAll(): Result<number> {
		stayOutside(this.platform, "driver.saveAll", "Save afterwards");
		return saveAll(this.parts);
	}

	/**
	 * Saves and releases all profiles, and loads no more. Baton does this by itself when the server closes.
	 * Yields for 28 s at most. You can call it again. When it has worked, the server can have another driver of this name.
	 *
	 * Errors: `roblox`, with the keys that could not be released in time. Baton keeps trying while the server runs.
	 */
	public close(): Result<undefined> {
		stayOutside(this.platform, "driver.close");
		return inOwnThread(this.platform, () => {
			const closed = this.parts.closeBy(this.platform.clock() + SHUTDOWN.drivers);
			if (closed.success) this.server.leave(this.closeBy, this.parts.context.trades.mayLand());
			return closed;
		});
	}

	/** The profile's session ends, the lock alone is given up, and the next load, on any server, settles the trade. */
	private profileBarred(session: Session<T>): void {
		if (this.sessions !== undefined) this.sessions.endUnfinished(session);
		else this.platform.task.spawn(() => session.profile.release());
		this.kernel?.events.transactionEnded.fire(session.key, true);
	}

	/** What the first load or `attach` starts. */
	private begin(): void {
		if (this.parts.context.isClosing) return;
		this.server.bindClose();
		this.parts.runOn((this.kernel ?? this.server.sharedKernel()).scheduler);
	}

	private attached(method: string): PlayerSessions<T> {
		if (this.sessions === undefined)
			error(`Baton: call driver:attach() before driver:${method}(), on "${this.name}"`, 3);
		return this.sessions;
	}
}

/** How features on top of a driver, such as escrows, reach its parts. It is no public API. */
export function partsOf<T extends object>(driver: DataDriver<T>): DriverParts<T> {
	return driver["parts"];
}
