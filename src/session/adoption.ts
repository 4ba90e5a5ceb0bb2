import { BatonError } from "../errors";
import { err, ok, Result } from "../result";
import { WRITE_SECONDS } from "../util/retry";
import { OpenProfile } from "./openProfile";
import { calledOffRelease, releasedProfile } from "./profileErrors";

// An adoption continues a session that was ending, under a fresh token, which no old release or request can reach.

/** What `reacquire` needs of the driver. Neither yields. */
export interface ReacquireHooks {
	/** Why nobody here can go on with the session: its player has left, or the driver closes. */
	readonly unwanted: () => BatonError | undefined;
	/** Gives a released session its key on this server back. Returns why it cannot. */
	readonly reopen: () => BatonError | undefined;
}

/** Whether a player who is back gets this same profile: it is leaving with its data, and the last try failed. */
export function isRetained<T extends object>({ state, queue }: OpenProfile<T>): boolean {
	return state.kind === "leaving" && state.withData && queue.isFailing();
}

/**
 * Adopts a retained session. Yields until one try of its write has ended, `seconds` at most. A marked session goes on only
 * if that write is answered, since another server may have the record. Returns whether the session goes on.
 */
export function adopt<T extends object>(profile: OpenProfile<T>, seconds: number): boolean {
	profile.ledger.adopt();
	const tell = profile.queue.dismiss("releases");
	profile.dispatch({ kind: "back", by: "rejoin" });
	profile.queue.hurry();
	// Last: whoever hears that the release is off may load the key again at once.
	tell(err(calledOffRelease(profile.name)));
	const deadline = profile.context.store.platform.clock() + seconds;
	if (!profile.changes.until(() => profile.state.kind !== "returning", deadline)) profile.goOnUnsaved();
	return profile.active;
}

/** As `Profile.reacquire`, for one caller at a time. Yields. */
export function reacquire<T extends object>(profile: OpenProfile<T>, hooks: ReacquireHooks): Result<undefined> {
	let isHurried = false;
	for (;;) {
		const { state } = profile;
		if (state.kind === "open") return ok(undefined);
		if (state.kind === "unsure" || state.kind === "barred" || state.kind === "lost") return err(state.why);
		if (state.kind === "free") return takeFree(profile, hooks);
		if (state.kind === "leaving") {
			// The data in memory may differ from those in the record: the key has to be loaded anew.
			if (state.why !== undefined) return err(state.why);
			// Nobody would release it again: not for a player who has left, nor for the load by hand that has released it.
			const unwanted = profile.isTakenOver ? releasedProfile(profile.name) : hooks.unwanted();
			if (unwanted !== undefined) return err(unwanted);
			if (isRetained(profile)) {
				if (adopt(profile, WRITE_SECONDS) || state.isMarked !== true) continue;
				// Another server may have the record, and the store has not answered.
				return err(profile.closedError() ?? releasedProfile(profile.name));
			}
			// An earlier call has failed, and its lock is given up first: not after a pause of up to 30 s.
			if (!state.withData && !isHurried) {
				isHurried = true;
				profile.queue.hurry();
				continue;
			}
		}
		profile.changes.wait();
	}
}

/** Whether this failure of `reacquire` leaves the game without data, and not by its own release or load. */
export function isStranded<T extends object>({ active, state }: OpenProfile<T>, failure: BatonError): boolean {
	if (active || failure.type === "already_loaded") return false;
	return failure.type !== "released" || (state.kind === "leaving" && state.isMarked === true);
}

/** The lock was given up: one write finds out whether somebody had the record since. */
function takeFree<T extends object>(profile: OpenProfile<T>, hooks: ReacquireHooks): Result<undefined> {
	const { state } = profile;
	if (state.kind === "free" && state.why !== undefined) return err(state.why);
	if (profile.isTakenOver) return err(releasedProfile(profile.name));
	const problem = hooks.reopen();
	if (problem !== undefined) return err(problem);
	profile.tail.join(profile.context.tails);
	profile.ledger.adopt();
	profile.dispatch({ kind: "back", by: "reacquire" });
	const saved = profile.queue.save();
	// It may hold the lock again or not: either way it ends released.
	if (profile.state.kind === "returning" && !saved.success) profile.dispatch({ kind: "failed" });
	if (profile.state.kind === "open") return ok(undefined);
	return saved.success ? err(profile.closedError() ?? releasedProfile(profile.name)) : saved;
}
