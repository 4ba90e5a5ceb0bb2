import { BatonError } from "../errors";
import { Post } from "../message/carrier";
import { COPIES } from "../record/traffic";
import { err, ok, Result } from "../result";
import { backlogOf } from "../session/backlog";
import { Extras } from "../session/extras";
import { Coordinator } from "../transaction/coordinator";
import { awaitRoom } from "../transaction/recordSize";
import { SessionParticipant } from "../transaction/sessionParticipant";
import { behindStuck, busy, keptProblem } from "../transaction/txErrors";
import { mayBeStored, whileReserved, withExtras } from "../transaction/whileReserved";
import { FrontSession } from "./frontSession";

/** A change of the game's own tables. No function yields. */
export interface TableChange {
	/** Makes it, and stages each participant's outcome. Returns false if nothing has changed. May throw. */
	readonly run: (extras: Extras) => boolean;
	/** The messages that it has sent. */
	readonly takePosts: () => ReadonlyArray<Post>;
	/** Takes it back, before any other code of the game has run. */
	readonly undo: () => void;
}

/** `unfinished`: the game's tables have the change, and the records may not. Its sessions take no more changes. */
export type FrontOutcome =
	{ readonly kind: "committed" | "stopped" } | { readonly kind: "unfinished"; readonly cause: BatonError };

/**
 * Stores a change of several sessions in one transaction. The game goes on with its tables at once, so the commit counts as
 * having edits on top from the start: it has no time limit, and is never undone later. Yields. Throws what `run` throws.
 *
 * Errors, with nothing changed: `busy`, `inbox_full`, `invalid_data`, why a session is closed.
 */
export function tradeTables(sessions: ReadonlyArray<FrontSession>, change: TableChange): Result<FrontOutcome> {
	const sides = sessions.map((session) => session.commits());
	const participants = sides.map((side) => new SessionParticipant(side, side));
	const [{ context }] = sides;
	const { platform } = context.store;
	const extras = new Extras(platform, context.markers);
	const commit = (): Result<FrontOutcome> => {
		const full = awaitRoom(platform, sides, COPIES.commit);
		if (full !== undefined) return err(full);
		if (backlogOf(platform).isStuck()) return err(behindStuck(participants[0]));
		if (!change.run(extras)) return ok({ kind: "stopped" });
		const [sender] = participants;
		const sends = change.takePosts().map((post) => ({ ...post, sender }));
		const coordinator = new Coordinator(
			platform,
			{ id: platform.http.GenerateGUID(false), retry: context.retry },
			participants.map((participant, index) => ({
				participant,
				data: sessions[index].unstage() ?? participant.data(),
			})),
			extras,
			sends,
		);
		const unkept = sends.isEmpty() ? undefined : keptProblem(sender);
		const refused = unkept ?? coordinator.sizeProblem() ?? coordinator.roomProblem();
		if (refused !== undefined) {
			change.undo();
			return err(refused);
		}
		for (const side of sides) side.setPhase("frozen");
		const ran = coordinator.run(() => {
			for (const { live } of sides) live.change(live.latest);
		});
		extras.end(mayBeStored(ran));
		return ok(ran.success ? { kind: "committed" } : { kind: "unfinished", cause: ran.error });
	};
	return whileReserved(platform, participants, busy, () => withExtras(extras, commit));
}
