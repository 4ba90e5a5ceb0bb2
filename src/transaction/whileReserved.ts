import { BatonError } from "../errors";
import { Platform } from "../platform/platform";
import { err, Result } from "../result";
import { backlogOf } from "../session/backlog";
import { Decider, Extras } from "../session/extras";
import { ReservedPhase } from "../session/state";
import { valueOf } from "../util/noYield";
import { inOwnThread } from "../util/ownThread";

/** A profile that a trade or transaction can have to itself. */
export interface Reservable {
	/** Why nothing can begin with it; undefined where something can. */
	reserveError(): BatonError | undefined;
	/** Reserves it; false where something else has it. */
	reserve(): boolean;
	/** How far the trade or transaction has come. */
	setPhase(phase: ReservedPhase): void;
	/** The trade or transaction that reserved it is through. */
	unreserve(): void;
}

/** Why one of the profiles is closed; undefined if none is. Does not yield. */
export function firstClosed(profiles: ReadonlyArray<Reservable>): BatonError | undefined {
	for (const profile of profiles) {
		const closed = profile.reserveError();
		if (closed !== undefined) return closed;
	}
}

/** Reserves all profiles, or none and returns why: one is closed, or `busy`. Does not yield. */
export function reserveAll<P extends Reservable>(
	profiles: ReadonlyArray<P>,
	busy: (profile: P) => BatonError,
): BatonError | undefined {
	const closed = firstClosed(profiles);
	if (closed !== undefined) return closed;
	const reserved = new Array<P>();
	for (const profile of profiles) {
		if (!profile.reserve()) {
			for (const each of reserved) each.unreserve();
			return busy(profile);
		}
		reserved.push(profile);
	}
}

/**
 * Reserves all profiles, then runs `body`. Where one is taken, reserves none and answers `busy`. Nobody waits while
 * holding a reservation, so two trades can never block each other. Yields. Throws what `body` throws.
 *
 * Errors: why a profile is closed, `busy`, those of `body`.
 */
export function whileReserved<P extends Reservable, R>(
	platform: Platform,
	profiles: ReadonlyArray<P>,
	busy: (profile: P) => BatonError,
	body: () => Result<R>,
): Result<R> {
	const problem = reserveAll(profiles, busy);
	if (problem !== undefined) return err(problem);
	return inOwnThread(platform, () => {
		const [fine, result] = pcall(body);
		for (const profile of profiles) profile.unreserve();
		return fine ? result : error(result, 0);
	});
}

/** Runs a commit with what its function does beside it. Yields. Throws what `body` throws. Errors: those of `body`. */
export function withExtras<R>(extras: Extras, body: () => Result<R>): Result<R> {
	const [fine, result] = pcall(body);
	extras.end(fine && mayBeStored(result));
	return fine ? result : error(result, 0);
}

/** Whether a commit that has shown its outcome, and answered this, counts or may yet. */
export function mayBeStored(result: Result<unknown>): boolean {
	return result.success || result.error.type === "undecided";
}

/** What to do in place of a trade or transaction inside a function. */
export const NESTED_CURE = "List all profiles in the outer call, or edit them there";

/**
 * Runs the game's own function, which decides about reserved profiles and may not use them otherwise. Does not yield.
 * Throws if the function throws or yields.
 */
export function whileDeciding<R>(
	extras: Extras,
	profiles: ReadonlyArray<Reservable>,
	decider: Decider,
	decide: () => R,
): R {
	// Before the function reads any data: a scan runs the game's listeners.
	backlogOf(extras.platform).scan();
	for (const profile of profiles) profile.setPhase("deciding");
	const ran = extras.decide(profiles, decider, decide);
	for (const profile of profiles) profile.setPhase("frozen");
	return valueOf(ran, decider.what, 0);
}
