import { CommitSide } from "../session/commitSide";
import { DeepReadonly } from "../data/deepReadonly";
import { COPIES } from "../record/traffic";
import { err, ok, Result } from "../result";
import { Coordinator } from "../transaction/coordinator";
import { awaitRoom } from "../transaction/recordSize";
import { SessionParticipant } from "../transaction/sessionParticipant";
import { busy } from "../transaction/txErrors";
import { whileDeciding, whileReserved } from "../transaction/whileReserved";

/**
 * Changes the profile's data once for each `id`, ever: the data and the id are stored in one write, the one of a
 * transaction that changes this profile alone. Ok where that write was answered as landed, now or earlier. Yields.
 *
 * `change` runs only where the id is not known, and again where an earlier write of it is known not to have landed; it
 * must not yield, and what it throws is thrown on with nothing written. `what` names it in errors.
 *
 * Errors: `busy`, `invalid_data`, `aborted`, `undecided` (a retry in the background finds out), why the profile is
 * closed.
 */
export function grant<T extends object>(
	profile: CommitSide<T>,
	id: string,
	what: string,
	change: (data: DeepReadonly<T>) => DeepReadonly<T> | T,
): Result<true> {
	const { platform } = profile.context.store;
	const participant = new SessionParticipant(profile, profile);
	return whileReserved(platform, [participant], busy, () => {
		// The ids in memory are those of the record: one gets there by a load, or by a write that was answered.
		if (participant.ids().includes(id)) return ok(true);
		const full = awaitRoom(platform, [profile], COPIES.alone);
		if (full !== undefined) return err(full);
		const after = whileDeciding(platform, [participant], what, () =>
			change(profile.context.gate.forGame(profile.live.latest)),
		);
		const admitted = participant.admit(after, change);
		if (!admitted.success) return admitted;
		const tx = { id, retry: profile.context.retry };
		// Stamped also where the data are the same: what this purchase gives has been decided.
		const ran = new Coordinator(platform, tx, [{ participant, data: admitted.value, isStamped: true }]).run();
		return ran.success ? ok(true) : ran;
	});
}
