import { timeoutOf } from "../backend/timeouts";
import { BatonError } from "../errors";
import { err, ok, Result } from "../result";
import { Changes } from "../util/changes";
import { inOwnThread } from "../util/ownThread";
import { Waiter } from "../util/waiter";
import { SessionContext } from "./context";
import { calledOffRelease, ProfileName, releasedProfile } from "./profileErrors";
import { isActive, SessionEvent, SessionState } from "./state";
import { Writer } from "./writer";

/** What `reacquire` needs of the driver. Nothing here yields. */
export interface ReacquireHooks {
	/** Why nobody here can go on with the session: its player has left, or the driver closes. */
	readonly unwanted: () => BatonError | undefined;
	/** Gives a released session a new slot for its key, and returns that slot's changes. Errors: why it cannot. */
	readonly reopen: () => Result<Changes>;
	/** A call of `reacquire` has ended. */
	readonly onReacquire: (failure: BatonError | undefined) => void;
}

/** What an {@link Adoption} asks of its session. Nothing here yields. */
export interface AdoptionHost {
	readonly context: Pick<SessionContext<object>, "store" | "tails">;
	readonly name: ProfileName;
	readonly state: SessionState;
	readonly writes: Pick<Writer<object>, "ledger" | "queue" | "tail">;
	changes: Changes;
	dispatch(event: SessionEvent): void;
	closedError(): BatonError | undefined;
	goOnUnsaved(): void;
}

/** Continues a session that was ending, under a fresh token, which no old release or request can reach. */
export class Adoption {
	/** Whether a load by hand has taken the session over from a player who had left. */
	public isTakenOver = false;
	private reacquiring?: Waiter<Result<undefined>>;

	public constructor(
		private readonly session: AdoptionHost,
		private readonly hooks: ReacquireHooks,
	) {}

	/** As `Session.isRetained`. */
	public isRetained(): boolean {
		const { state, writes } = this.session;
		return state.kind === "leaving" && state.withData && writes.queue.isFailing();
	}

	/**
	 * Adopts a retained session. Yields until one try of its write has ended, `seconds` at most. A marked session goes on only
	 * if that write is answered, since another server may have the record. Returns whether the session goes on.
	 */
	public adopt(seconds: number): boolean {
		const { session } = this;
		session.writes.ledger.adopt();
		const tell = session.writes.queue.dismiss("releases");
		session.dispatch({ kind: "back", by: "rejoin" });
		session.writes.queue.hurry();
		// Last: whoever hears that the release is off may load the key again at once.
		tell(err(calledOffRelease(session.name)));
		const deadline = session.context.store.platform.clock() + seconds;
		if (!session.changes.until(() => session.state.kind !== "returning", deadline)) session.goOnUnsaved();
		return isActive(session.state);
	}

	/** As `Profile.reacquire`. Calls share the one that is under way. Yields. */
	public reacquire(): Result<undefined> {
		if (this.reacquiring !== undefined) return this.reacquiring.wait()!;
		const { platform } = this.session.context.store;
		const shared = new Waiter<Result<undefined>>(platform);
		this.reacquiring = shared;
		return inOwnThread(platform, () => {
			const taken = this.takeBack();
			this.reacquiring = undefined;
			this.hooks.onReacquire(taken.success ? undefined : taken.error);
			shared.resolve(taken);
			return taken;
		});
	}

	private takeBack(): Result<undefined> {
		const { session, hooks } = this;
		let isHurried = false;
		for (;;) {
			const { state } = session;
			if (state.kind === "open") return ok(undefined);
			if (state.kind === "unsure" || state.kind === "barred" || state.kind === "lost") return err(state.why);
			if (state.kind === "free") return this.takeFree();
			if (state.kind === "leaving") {
				// The data in memory may differ from those in the record: the key has to be loaded anew.
				if (state.why !== undefined) return err(state.why);
				// Nobody would release it again: not for a player who has left, nor for the load by hand that has released it.
				const unwanted = this.isTakenOver ? releasedProfile(session.name) : hooks.unwanted();
				if (unwanted !== undefined) return err(unwanted);
				if (this.isRetained()) {
					if (this.adopt(timeoutOf("nobody")) || state.isMarked !== true) continue;
					// Another server may have the record, and the store has not answered.
					return err(session.closedError() ?? releasedProfile(session.name));
				}
				// An earlier call has failed, and its lock is given up first: not after a pause of up to 30 s.
				if (!state.withData && !isHurried) {
					isHurried = true;
					session.writes.queue.hurry();
					continue;
				}
			}
			session.changes.wait();
		}
	}

	/** The lock was given up: one write finds out whether somebody had the record since. */
	private takeFree(): Result<undefined> {
		const { session, hooks } = this;
		const { state } = session;
		if (state.kind === "free" && state.why !== undefined) return err(state.why);
		if (this.isTakenOver) return err(releasedProfile(session.name));
		const reopened = hooks.reopen();
		if (!reopened.success) return reopened;
		session.changes = reopened.value;
		session.writes.tail.join(session.context.tails);
		session.writes.ledger.adopt();
		session.dispatch({ kind: "back", by: "reacquire" });
		const saved = session.writes.queue.save();
		// It may hold the lock again or not: either way it ends released.
		if (session.state.kind === "returning" && !saved.success) session.dispatch({ kind: "failed" });
		if (session.state.kind === "open") return ok(undefined);
		return saved.success ? err(session.closedError() ?? releasedProfile(session.name)) : saved;
	}
}

/** Whether this failure of `reacquire` leaves the game without data, and not by its own release or load. */
export function isStranded(state: SessionState, failure: BatonError): boolean {
	if (isActive(state) || failure.type === "already_loaded") return false;
	return failure.type !== "released" || (state.kind === "leaving" && state.isMarked === true);
}
