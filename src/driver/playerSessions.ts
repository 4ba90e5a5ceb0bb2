import { BatonError, signed } from "../errors";
import { Platform } from "../platform/platform";
import { err, ok, Result } from "../result";
import { Signal } from "../util/signal";
import { Waiter } from "../util/waiter";
import { isStranded } from "../session/adoption";
import { OpenProfile } from "../session/openProfile";
import { Profile } from "../session/profile";
import { releasedProfile } from "../session/profileErrors";
import { DriverParts } from "./driverParts";
import { isHere } from "./isHere";
import { Kernel } from "./kernel";
import { loadFailedMessage, SESSION_END_MESSAGES, SessionEndReason } from "./sessionEnd";

/** Seconds that a game has to get a profile back after a failed `reacquire`. */
const STRANDED_SECONDS = 15;

/** One stay of one Player instance on this server. */
interface PlayerSession<T extends object> {
	readonly player: Player;
	readonly key: string;
	/** Whether the player is still here and not ended. */
	present: boolean;
	/** Whether the game's server was told of the player; one who was asked for may come before that. */
	announced: boolean;
	profile?: OpenProfile<T>;
	/** The first failure of `reacquire` since the player last had the profile. */
	strandedBy?: BatonError;
	readonly loaded: Waiter<Result<OpenProfile<T>>>;
}

/**
 * Binds players to profiles. A session belongs to a Player instance: a user who comes back is a new one, and what
 * happens to the old instance no longer touches the new one's session.
 */
export class PlayerSessions<T extends object> {
	private readonly sessions = new Map<Player, PlayerSession<T>>();
	/** The newest session of each user. */
	private readonly byUser = new Map<number, PlayerSession<T>>();
	/** Players whose session is over for good: they are still listed while PlayerRemoving runs. */
	private readonly departed = new WeakSet<Player>();
	private readonly platform: Platform;
	/** The store's name. */
	private readonly store: string;

	public constructor(
		private readonly parts: DriverParts<T>,
		private readonly kernel: Kernel,
		private readonly onReady: Signal<[player: Player, profile: Profile<T>]>,
		private readonly onLoadFailed: Signal<[player: Player, cause: BatonError]>,
	) {
		this.platform = parts.context.store.platform;
		this.store = parts.context.store.name;
	}

	/** Begins with the players who are here, and with every one to come. */
	public start(): void {
		const { players, task: taskLibrary } = this.platform;
		players.PlayerAdded.Connect((player) => this.announce(player));
		players.PlayerRemoving.Connect((player) => this.leave(player));
		// Players who joined before this script ran are never announced.
		for (const player of players.GetPlayers()) taskLibrary.spawn(() => this.announce(player));
	}

	/** The player's profile, once it is loaded and while it is active. */
	public profileOf(player: Player): OpenProfile<T> | undefined {
		const profile = this.sessions.get(player)?.profile;
		return profile !== undefined && profile.active && profile.player === player ? profile : undefined;
	}

	/** Yields until the player's profile is loaded, the load has failed or the player has left. */
	public waitFor(player: Player): Result<OpenProfile<T>> {
		const session = this.sessions.get(player) ?? this.begin(player);
		if (session === undefined) {
			const { isClosing } = this.parts.context;
			return err(isClosing && isHere(player) ? this.closedError(player) : this.leftError(player));
		}
		const loaded = session.loaded.wait()!;
		if (!loaded.success) return loaded;
		// Long after the load, the profile may be gone again, or have gone over to a newer instance or to a load by hand.
		const gone = loaded.value.goneError();
		if (gone !== undefined) return err(gone);
		if (loaded.value.player === player) return loaded;
		return err(session.present ? releasedProfile({ store: this.store, key: session.key }) : this.leftError(player));
	}

	/** The profile's lock was lost, or its record was changed from outside: its session ends. */
	public profileLost(profile: OpenProfile<T>): void {
		const player = profile.player;
		const session = player !== undefined ? this.sessions.get(player) : undefined;
		if (session === undefined || session.profile !== profile) return;
		const { state } = profile;
		const reason = state.kind === "lost" ? state.reason : undefined;
		this.finish(session, reason === "restored" ? "restored" : reason === "gone" ? "erased" : "lock_lost");
	}

	/** Ends the session of a player whom a failed `reacquire` leaves without data, unless they come back. Does not yield. */
	public afterReacquire(profile: OpenProfile<T>, failure: BatonError | undefined): void {
		const session = profile.player !== undefined ? this.sessions.get(profile.player) : undefined;
		if (session?.profile !== profile) return;
		if (failure === undefined) session.strandedBy = undefined;
		if (failure === undefined || session.strandedBy !== undefined || !isStranded(profile, failure)) return;
		session.strandedBy = failure;
		this.platform.task.delay(STRANDED_SECONDS, () => {
			if (session.strandedBy !== failure) return;
			session.strandedBy = undefined;
			const { context, opener } = this.parts;
			if (!session.present || context.isClosing || opener.active(session.key) !== undefined) return;
			this.platform.warn(
				signed(`the session of ${session.player.Name} ends, since reacquire has failed: ${failure.message}`),
			);
			this.finish(session, "load_failed");
		});
	}

	/** A trade of the profile is unsettled: the session ends, the lock alone is released, and the next load settles it. */
	public endUnfinished(profile: OpenProfile<T>): void {
		this.endWith(profile, "transaction_unfinished");
	}

	/**
	 * Another server asks for the profile, for its player or for nobody: ends the session and releases the profile. Does not
	 * yield.
	 */
	public handOver(profile: OpenProfile<T>, isForNobody: boolean): void {
		this.endWith(profile, isForNobody ? "maintenance" : "handed_over");
	}

	private endWith(profile: OpenProfile<T>, reason: SessionEndReason): void {
		const player = profile.player;
		const session = player !== undefined ? this.sessions.get(player) : undefined;
		if (session !== undefined && session.profile === profile) this.finish(session, reason);
		this.platform.task.spawn(() => profile.release());
	}

	private announce(player: Player): void {
		const session = this.sessions.get(player) ?? this.begin(player, true);
		if (session !== undefined) session.announced = true;
	}

	/** Whether the player's session is over for good. Does not yield. */
	public hasLeft(player: Player): boolean {
		return this.departed.has(player);
	}

	private begin(player: Player, announced = false): PlayerSession<T> | undefined {
		if (this.parts.context.isClosing || this.departed.has(player) || !isHere(player)) return undefined;
		const session: PlayerSession<T> = {
			player,
			// Where the option "key" fails, the load refuses the key with a message for people.
			key: this.parts.keys.ofUser(player.UserId, player),
			present: true,
			announced,
			loaded: new Waiter(this.platform),
		};
		const before = this.byUser.get(player.UserId);
		this.sessions.set(player, session);
		if (before !== undefined && this.isOlder(session, before)) {
			// The newer one was asked for early: this one takes nothing away from it, nor from the server that it went on to.
			this.supersede(session);
			return session;
		}
		this.byUser.set(player.UserId, session);
		this.platform.task.spawn(() => this.open(session, before));
		return session;
	}

	private open(session: PlayerSession<T>, before: PlayerSession<T> | undefined): void {
		if (before !== undefined && before.present) this.supersede(before);
		// The user is back before the old instance was announced as gone: the profile goes on with the new one.
		const open = this.openFor(session);
		if (open !== undefined) return this.settle(session, ok(open));
		const loaded = this.load(session);
		// Or it was being taken back for the old instance, which is what this load waited for.
		const back = loaded.success || !session.present ? undefined : this.openFor(session);
		this.settle(session, back !== undefined ? ok(back) : loaded);
	}

	/** Waits for other servers' locks and for this server's own work on the key, all by one deadline. */
	private load(session: PlayerSession<T>): Result<OpenProfile<T>> {
		const { context, opener, settings } = this.parts;
		const { player, key } = session;
		const started = this.platform.clock();
		const loaded = opener.open({
			key,
			userIds: [player.UserId],
			waitsForLock: true,
			localSeconds: settings.localHandoffSeconds ?? settings.lockWaitSeconds,
			isWanted: () => session.present,
			player,
		});
		const outcome = loaded.success ? "joined" : loaded.error.type;
		context.metric("join.seconds", this.platform.clock() - started, { outcome });
		return loaded;
	}

	/** The open profile of the session's key, if it is this user's. */
	private openFor({ player, key }: PlayerSession<T>): OpenProfile<T> | undefined {
		const open = this.parts.opener.active(key);
		return open?.player?.UserId === player.UserId ? open : undefined;
	}

	private settle(session: PlayerSession<T>, loaded: Result<OpenProfile<T>>): void {
		const { player } = session;
		if (!loaded.success) {
			const left = !session.present;
			session.loaded.resolve(loaded);
			this.parts.context.gate.hints.loadFailed(session.key, loaded.error);
			if (left) return;
			this.onLoadFailed.fire(player, loaded.error);
			if (loaded.error.type === "profile_locked") this.finish(session, "profile_locked");
			else this.finish(session, "load_failed", loadFailedMessage(loaded.error.type));
			return;
		}
		const profile = loaded.value;
		profile.player = player;
		session.profile = profile;
		session.loaded.resolve(loaded);
		this.onReady.fire(player, profile);
	}

	private leave(player: Player): void {
		const session = this.sessions.get(player);
		this.departed.add(player);
		if (session === undefined) return;
		this.forget(session);
		session.present = false;
		session.loaded.resolve(err(this.leftError(player)));
		const { profile } = session;
		if (profile === undefined) this.parts.slots.get(session.key)?.unpark();
		// After a rejoin the profile is the new instance's.
		if (profile !== undefined && profile.player === player) profile.release();
	}

	/** The same user has joined as a newer instance: the old one's session is over, and the new one has the profile. */
	private supersede(session: PlayerSession<T>): void {
		session.present = false;
		session.loaded.resolve(err(this.leftError(session.player)));
		if (session.profile === undefined) this.parts.slots.get(session.key)?.unpark();
	}

	private finish(session: PlayerSession<T>, reason: SessionEndReason, message = SESSION_END_MESSAGES[reason]): void {
		session.present = false;
		const { player } = session;
		const handler = this.parts.settings.onSessionEnd;
		this.kernel.sessions.finish(player, () => {
			if (handler !== undefined) handler(player, reason, message);
			else player.Kick(message);
		});
	}

	private forget(session: PlayerSession<T>): void {
		this.sessions.delete(session.player);
		const { UserId } = session.player;
		if (this.byUser.get(UserId) === session) this.byUser.delete(UserId);
	}

	/** Whether a player came before another. They are announced in the order in which they come. */
	private isOlder({ player, announced }: PlayerSession<T>, other: PlayerSession<T>): boolean {
		if (other.announced) return false;
		if (announced) return true;
		const players = this.platform.players.GetPlayers();
		return players.indexOf(player) < players.indexOf(other.player);
	}

	private closedError(player: Player): BatonError {
		const { store } = this;
		return new BatonError(
			"profile_closed",
			`Baton: driver "${store}" is closing and loads no profile for ${player.Name}`,
			{ store },
		);
	}

	private leftError(player: Player): BatonError {
		return new BatonError("player_left", `Baton: player ${player.Name} left before the profile was loaded`);
	}
}
