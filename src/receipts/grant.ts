import { CommitSide } from "../session/commitSide";
import { DeepReadonly } from "../data/deepReadonly";
import { COPIES } from "../record/traffic";
import { err, ok, Result } from "../result";
import { Extras } from "../session/extras";
import { Coordinator } from "../transaction/coordinator";
import { awaitRoom } from "../transaction/recordSize";
import { SessionParticipant } from "../transaction/sessionParticipant";
import { busy } from "../transaction/txErrors";
import { whileDeciding, whileReserved, withExtras } from "../transaction/whileReserved";
import { stayOutside } from "../util/deciding";
import { gameLine } from "../util/gameLine";
import { POLL_SECONDS } from "../util/timing";
import { warnOnce } from "../util/warnings";

/** A purchase that edits more other profiles than this gets a warning. */
const MAX_QUIET_GUESTS = 3;

/** Yields until the purchase is worth another try. */
type Wait = () => void;

/**
 * Changes the profile's data once for each `id`, ever: the data and the id are stored in one write, the one of a
 * transaction that changes this profile alone, unless `change` edits others. Ok where that write was answered as landed, now or earlier. Yields.
 *
 * `change` runs only where the id is not known, and again where an earlier write of it is known not to have landed; it
 * must not yield, and what it throws is thrown on with nothing written. `what` names it in errors. `onStored` is called
 * when a change of this call is known to be stored, which after `undecided` is later.
 *
 * Errors: `busy`, `invalid_data`, `aborted`, `undecided` (a retry in the background finds out), why the profile is
 * closed.
 */
export function grant<T extends object>(
	profile: CommitSide<T>,
	id: string,
	what: string,
	change: (data: DeepReadonly<T>) => DeepReadonly<T> | T,
	onStored: () => void,
): Result<true> {
	const { store, markers } = profile.context;
	const { platform } = store;
	stayOutside(platform, what);
	for (;;) {
		const extras = new Extras(platform, markers);
		profile.awaitFree();
		const granted = whileReserved(platform, [profile], busy, () =>
			withExtras(extras, () => grantReserved(profile, id, what, change, extras)),
		);
		if (!granted.success) {
			if (granted.error.type === "undecided") platform.task.spawn(() => profile.awaitStored(id) && onStored());
			return granted;
		}
		if (granted.value === "stored") onStored();
		if (!typeIs(granted.value, "function")) return ok(true);
		// Roblox would ask again only at the next join.
		platform.task.wait(POLL_SECONDS);
		granted.value();
	}
}

function grantReserved<T extends object>(
	profile: CommitSide<T>,
	id: string,
	what: string,
	change: (data: DeepReadonly<T>) => DeepReadonly<T> | T,
	extras: Extras,
): Result<"stored" | "known" | Wait> {
	const { store, gate, retry } = profile.context;
	const { platform } = store;
	const participant = new SessionParticipant(profile, profile);
	// The ids in memory are those of the record: one gets there by a load, or by a write that was answered.
	if (participant.ids().includes(id)) return ok("known");
	const full = awaitRoom(platform, [profile], COPIES.alone);
	if (full !== undefined) return err(full);
	const after = whileDeciding(
		extras,
		[participant],
		{ what, by: change, isProduct: true, isStrict: gate.isStrict },
		() => change(gate.forGame(profile.live.latest)),
	);
	const validated = participant.validate(after, change);
	if (!validated.success) return validated;
	const refused = extras.collect();
	if (refused !== undefined) return err(refused);
	if (extras.guests.size() > MAX_QUIET_GUESTS) {
		const text =
			`Baton: ${what} at ${gameLine(change)} edits ${extras.guests.size()} other profiles. ` +
			"They are all saved atomically with the purchase, so one failing record delays all " +
			"of them. Give server-wide bonuses in the option onGranted";
		warnOnce(platform, "wide_purchase", text, { store: store.name, key: profile.key }, `wide ${what}`);
	}
	const taken = extras.join();
	const { blocker } = extras;
	if (blocker !== undefined) return ok(() => blocker.awaitFree());
	if (taken !== undefined) return err(busy(taken));
	// Stamped also where the data are the same: what this purchase gives has been decided.
	const share = { participant, data: validated.value, isStamped: true };
	// A marker's key is fresh for each attempt.
	const coordinator = !extras.needsMarker()
		? new Coordinator(platform, { id, retry }, [share], extras)
		: new Coordinator(
				platform,
				{ id: platform.http.GenerateGUID(false), retry },
				[{ ...share, names: [id] }],
				extras,
			);
	// Only the function has shown which keys are written, and how much.
	if (coordinator.sizeProblem() === undefined && coordinator.roomProblem() !== undefined) {
		return ok(() => {
			while (profile.closedError() === undefined && coordinator.roomProblem() !== undefined)
				platform.task.wait(POLL_SECONDS);
		});
	}
	const ran = coordinator.run();
	return ran.success ? ok("stored") : ran;
}
