import { timeoutOf } from "../backend/timeouts";
import { BatonError } from "../errors";
import { LocklessProfiles } from "../lockless/locklessProfiles";
import { withCommittedMessages } from "../recovery/boundMessages";
import { ResolverContext } from "../recovery/context";
import { requestsIn } from "../record/openRequests";
import { err, ok, Result } from "../result";
import { Acquirer } from "../session/acquirer";
import { Autosave } from "../session/autosave";
import { SessionContext } from "../session/context";
import { KeySlots, Slot } from "../session/keySlots";
import { LockRequest } from "../session/lockWait";
import { Loaded, Session, SessionOwner } from "../session/session";
import { SessionCore } from "../session/sessionCore";
import { frameShare } from "../util/frameShare";
import { Operation } from "../util/operation";
import { inOwnThread } from "../util/ownThread";
import { HEARTBEAT } from "../util/timing";
import { HandoffLink } from "./handoffLink";
import { isHere } from "./isHere";
import { keyError } from "./keys";

/** The parts of a driver that opening a profile brings together. */
export interface OpenerParts<T extends object> {
	readonly context: ResolverContext<T> & SessionContext<T>;
	/** How long a load waits for another server's lock, in seconds. */
	readonly lockWaitSeconds: number;
	readonly acquirer: Acquirer<T>;
	readonly autosave: Autosave;
	readonly slots: KeySlots<T>;
	readonly lockless: LocklessProfiles<T>;
	readonly link: HandoffLink<T>;
	/** Whether the session of a player is over for good. */
	readonly hasLeft: (player: Player) => boolean;
	/** A profile was closed since its lock is another server's. */
	readonly onLost: (session: Session<T>) => void;
	/** A call of `reacquire` has ended. */
	readonly onReacquire: (session: Session<T>, failure: BatonError | undefined) => void;
	/** A trade left a profile to the next load. */
	readonly onBarred: (session: Session<T>) => void;
	/** As `DriverParts.onRequests`. */
	readonly onRequests: (session: Session<T>) => void;
}

/** One request to open a key. */
export interface OpenRequest {
	readonly key: string;
	readonly userIds?: ReadonlyArray<number>;
	readonly waitsForLock: boolean;
	readonly localSeconds: number;
	readonly abandons?: string;
	readonly isWanted: () => boolean;
	readonly player?: Player;
}

/** Opens keys: waits for what this server still does with one, takes its lock, and makes a profile of its record. */
export class ProfileOpener<T extends object> {
	public constructor(private readonly parts: OpenerParts<T>) {}

	/** Opens a key. Errors: those of `driver.load`. Yields. */
	public open(request: OpenRequest): Result<Session<T>> {
		return inOwnThread(this.parts.context.store.platform, () => this.join(request));
	}

	/** The steps of a join, or of any other load. */
	private join(request: OpenRequest): Result<Session<T>> {
		const { context, slots, acquirer, lockWaitSeconds } = this.parts;
		const { platform, name } = context.store;
		const { key } = request;
		const problem = keyError(name, key);
		if (problem !== undefined) return err(problem);

		// Wait for what this server still does with the key. A session whose release fails is adopted.
		const started = platform.clock();
		const adopted = this.waitForKey(request, started + request.localSeconds);
		if (!adopted.success) return adopted;
		if (adopted.value !== undefined) return ok(adopted.value);
		const slot = slots.reserve(key);

		// Take the lock: from its holder if need be, with that one's tail, and after any unfinished trade.
		context.handoff?.awaitFirstBeat(HEARTBEAT.first);
		const acquired = acquirer.acquire(
			this.requestOf(slot, request, started + math.max(request.localSeconds, lockWaitSeconds)),
		);
		if (!acquired.success) return this.settle(slot, err(this.unwanted(request) ?? acquired.error));
		const { lock, idleSeconds } = acquired.value;

		// Migrate, check and freeze the data. That may yield, and the player may have left by now.
		context.gate.receive(acquired.value.record, frameShare(platform));
		const record = withCommittedMessages(context.markers, acquired.value.record);
		const unwanted = this.unwanted(request);
		if (unwanted === undefined) context.metric("lock.acquired", 1);
		const gated = unwanted === undefined ? context.messages.open(key, record) : err(unwanted);
		if (!gated.success) {
			acquirer.giveBack(key, lock.token);
			return this.settle(slot, gated);
		}

		// Start the session, which delivers the waiting messages.
		const loaded: Loaded<T> = { ...gated.value, key, userIds: request.userIds, lock, meta: record.Meta };
		const session = this.start(slot, loaded);
		// A committed message that this server cannot apply still has to be freed from its transaction.
		for (const message of acquired.value.record.Meta.Inbox ?? []) {
			if (message.Tx !== undefined && !session.inbox.holds(message.Id)) context.messages.onBound(key, message);
		}
		session.finishLoad(loaded, idleSeconds);
		return this.settle(slot, ok(session));
	}

	/** Ends a load. Those who wait for the key hear of it only once the caller has it, who may release it at once. */
	private settle(slot: Slot<T>, opened: Result<Session<T>>): Result<Session<T>> {
		const { context, slots, link } = this.parts;
		if (!opened.success) slots.free(slot.key, slot);
		context.store.platform.task.defer(() => {
			slot.changes.tell();
			link.requests?.settled(slot.key);
		});
		return opened;
	}

	/**
	 * Runs `body` while this server has no profile of the key and loads none. Yields. Errors: `already_loaded`,
	 * `profile_closed`, those of `body`.
	 */
	public whileClosed<R>(request: OpenRequest, body: (request: LockRequest) => Result<R>): Result<R> {
		const { context, slots, link, lockWaitSeconds } = this.parts;
		const { platform } = context.store;
		return inOwnThread(platform, () => {
			const started = platform.clock();
			for (;;) {
				const waited = this.waitForKey(request, started + request.localSeconds);
				if (!waited.success) return waited;
				if (waited.value === undefined) break;
				const released = waited.value.profile.release();
				if (!released.success) return released;
			}
			const slot = slots.reserve(request.key);
			const result = body(
				this.requestOf(slot, request, started + math.max(request.localSeconds, lockWaitSeconds)),
			);
			slots.free(request.key, slot);
			link.requests?.settled(request.key);
			return result.success ? result : err(this.unwanted(request) ?? result.error);
		});
	}

	/** The open, active profile of a key. */
	public active(key: string): Session<T> | undefined {
		const session = this.parts.slots.get(key)?.session;
		return session?.profile.active === true ? session : undefined;
	}

	/** What this server does with the key, as an error; undefined where it does nothing. */
	public takenError(key: string): BatonError | undefined {
		const slot = this.parts.slots.get(key);
		if (slot === undefined) {
			const { lockless } = this.parts;
			return lockless.all.isEmpty() ? undefined : lockless.takenError(key);
		}
		const { name } = this.parts.context.store;
		const { session } = slot;
		const state = session === undefined ? "being loaded" : session.profile.active ? "open" : "being released";
		const message =
			`Baton: "${key}" in store "${name}" is already ${state} on this server. Use ` +
			"driver.get for an open profile, or release it before you load it again";
		return new BatonError("already_loaded", message, { store: name, key });
	}

	/**
	 * Waits until `deadline` for what this server still does with the key; undefined once it is free. A profile whose last
	 * save failed is not waited for: it is the newest copy, under this server's lock, and goes on.
	 */
	private waitForKey(request: OpenRequest, deadline: number): Result<Session<T> | undefined> {
		const { key } = request;
		const { clock } = this.parts.context.store.platform;
		let hurried: Session<T> | undefined;
		// Its release may begin anew at once, and go on failing: it is taken back only once.
		let retaken: Session<T> | undefined;
		for (;;) {
			const unwanted = this.unwanted(request);
			if (unwanted !== undefined) return err(unwanted);
			const slot = this.parts.slots.get(key);
			if (slot === undefined) {
				const taken = this.takenError(key);
				return taken === undefined ? ok(undefined) : err(taken);
			}
			const { session } = slot;
			if (session !== undefined && session.isRetained() && session !== retaken) {
				retaken = session;
				if (session.adopt(math.max(deadline - clock(), timeoutOf("player"))))
					return this.back(session, request);
				continue;
			}
			if (session !== undefined && session !== hurried && session.state.kind === "leaving") {
				// Its lock is given up without the rest of a pause, and a write that hangs is overtaken.
				hurried = session;
				session.writes.urge();
				continue;
			}
			const left = deadline - clock();
			// The profile of a player who has left is released in this frame, after the game's handlers.
			const player = session?.profile.player;
			const stays = session?.profile.active === true && (player === undefined || !this.parts.hasLeft(player));
			if (left <= 0 || stays) return err(this.takenError(key)!);
			slot.changes.wait(left);
		}
	}

	/** A profile that was about to be released goes on for whoever asked now. */
	private back(session: Session<T>, request: OpenRequest): Result<Session<T>> {
		const { context, link } = this.parts;
		const { task: taskLibrary } = context.store.platform;
		context.metric("lock.adopted", 1);
		// A request of another server ends only a player's profile, and that player has left.
		session.assign(request.player, request.userIds);
		// Once whoever is back has it in hand; and no message may hold up the load.
		taskLibrary.defer(() => link.requests?.settled(request.key));
		const unwanted = this.unwanted(request);
		if (unwanted === undefined) return ok(session);
		// Another rejoin may wait for what becomes of it: that one must see it leaving, not open.
		session.leave();
		return err(unwanted);
	}

	private requestOf(slot: Slot<T>, request: OpenRequest, deadline: number): LockRequest {
		const { key, userIds, waitsForLock, abandons } = request;
		const isCancelled = (): boolean => this.unwanted(request) !== undefined;
		const operation = new Operation(this.parts.context.store.platform, { deadline, isCancelled });
		slot.load = operation;
		return { key, userIds, waitsForLock, isForNobody: request.player === undefined, abandons, operation };
	}

	private start(first: Slot<T>, loaded: Loaded<T>): Session<T> {
		const { context, slots, autosave } = this.parts;
		const { key } = first;
		let slot = first;
		const occupy = (free: Slot<T>): void => {
			slot = free;
			slot.session = session;
			autosave.add(session.writes);
			// In the next frame, when the game has the profile.
			if (requestsIn(session.live.latest) !== undefined)
				context.store.platform.task.delay(0, () => this.parts.onRequests(session));
		};
		const owner: SessionOwner = {
			unwanted: () => this.unwantedAgain(session),
			reopen: () => {
				const problem = this.unwantedAgain(session) ?? this.takenError(key);
				if (problem !== undefined) return err(problem);
				occupy(slots.reserve(key));
				return ok(slot.changes);
			},
			onReacquire: (failure) => this.parts.onReacquire(session, failure),
			onBarred: () => this.parts.onBarred(session),
			onEnded: (lost) => this.ended(slot, session, lost),
		};
		const session: Session<T> = new SessionCore(context, owner, slot.changes, loaded);
		occupy(first);
		return session;
	}

	private ended(slot: Slot<T>, session: Session<T>, lost: BatonError | undefined): void {
		const { context, autosave, slots, link, onLost } = this.parts;
		autosave.remove(session.writes);
		context.metric(lost === undefined ? "lock.released" : "lock.lost", 1);
		// First: whoever hears that it is lost may load the key again at once.
		slots.free(session.key, slot);
		this.clearRestored(session);
		if (lost !== undefined) onLost(session);
		link.requests?.lockEnded(session.key, session.lock.token());
	}

	/** A version that was put back may have a lock of this server, which no session has any more. Does not yield. */
	private clearRestored({ key, state }: Session<T>): void {
		const { context, acquirer } = this.parts;
		const holder = state.kind === "lost" && state.reason === "restored" ? state.why.holder : undefined;
		if (holder?.jobId !== context.jobId) return;
		context.store.platform.task.spawn(() => acquirer.clearOrphan(key, holder.token));
	}

	/** Why a profile that was about to be released is not wanted back. */
	private unwantedAgain({ key, profile }: Session<T>): BatonError | undefined {
		const { player } = profile;
		const isWanted = () => player === undefined || (!this.parts.hasLeft(player) && isHere(player));
		return this.unwanted({ key, player, isWanted });
	}

	private unwanted(request: Pick<OpenRequest, "key" | "player" | "isWanted">): BatonError | undefined {
		const { key, player } = request;
		const { context } = this.parts;
		const { name: store } = context.store;
		if (context.isClosing) {
			return new BatonError(
				"profile_closed",
				`Baton: driver "${store}" is closing, so it loads no more profiles`,
				{ store, key },
			);
		}
		if (request.isWanted()) return undefined;
		const message = `Baton: player ${player?.Name} left before "${key}" of store "${store}" was loaded`;
		return new BatonError("player_left", message, { store, key });
	}
}
