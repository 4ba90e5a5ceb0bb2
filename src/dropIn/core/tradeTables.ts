import { BatonError } from "../../errors";
import { Post } from "../../message/carrier";
import { err, ok, Result } from "../../result";
import { backlogOf } from "../../session/commits/backlog";
import { UnlistedEdits } from "../../session/unlistedEdits";
import { awaitStart } from "../../transaction/backpressure";
import { Coordinator } from "../../transaction/coordinator";
import { SessionParticipant } from "../../transaction/sessionParticipant";
import { behindStuck, busy, keptProblem } from "../../transaction/txErrors";
import { firstClosed, mayBeStored, whileReserved, withUnlistedEdits } from "../../transaction/whileReserved";
import { MOMENT_SECONDS } from "../../util/timing";
import { SessionAdapter } from "./sessionAdapter";

/** The drop-in's side of a trade that changes the game's own tables. Only `refresh` may yield. */
export interface TableChange {
	/** Lets the game copy its state into the tables. Called if the trade had to wait, since they may be outdated. */
	readonly refresh: () => void;
	/**
	 * Runs the game's function and stages each participant's new data. Returns false, with the tables restored, if the
	 * trade is cancelled or rejected. May throw.
	 */
	readonly run: (unlisted: UnlistedEdits) => boolean;
	/** Returns the messages that the game's function has sent. */
	readonly takePosts: () => ReadonlyArray<Post>;
	/** Restores the tables if the trade is rejected after `run`. No other game code has run in between. */
	readonly undo: () => void;
}

/**
 * The result of {@link tradeTables}. `stopped`: `run` returned false. `unfinished`: the game's tables have the change
 * but the records may not, so the sessions accept no more changes.
 */
export type TableTradeOutcome =
	{ readonly kind: "committed" | "stopped" } | { readonly kind: "unfinished"; readonly cause: BatonError };

/**
 * Stores a change to several sessions in one transaction. The game keeps changing its tables while the commit runs, and
 * those changes may depend on the trade. So once it has begun, the commit has no time limit and is never undone.
 * Yields. Rethrows what `change.run` throws.
 *
 * Errors, after which nothing has changed: `busy`, `inbox_full`, `invalid_data`, or the error of a closed session.
 */
export function tradeTables(sessions: ReadonlyArray<SessionAdapter>, change: TableChange): Result<TableTradeOutcome> {
	const allCommits = sessions.map((session) => session.commits());
	const participants = allCommits.map((commits) => new SessionParticipant(commits, commits));
	const [{ context }] = allCommits;
	const { platform } = context.store;
	const unlisted = new UnlistedEdits(platform, context.markers);
	const commit = (): Result<TableTradeOutcome> => {
		const began = platform.clock();
		const congested = awaitStart(platform, allCommits);
		if (!congested.success) return congested;
		if (platform.clock() - began > MOMENT_SECONDS) change.refresh();
		const closed = firstClosed(allCommits);
		if (closed !== undefined) return err(closed);
		if (backlogOf(platform).isStuck()) return err(behindStuck(participants[0]));
		if (!change.run(unlisted)) return ok({ kind: "stopped" });
		const [sender] = participants;
		const sends = change.takePosts().map((post) => ({ ...post, sender }));
		const coordinator = new Coordinator(
			platform,
			{ id: platform.http.GenerateGUID(false), retry: context.retry },
			participants.map((participant, index) => ({
				participant,
				data: sessions[index].unstage() ?? participant.data(),
			})),
			unlisted,
			sends,
		);
		const unkept = sends.isEmpty() ? undefined : keptProblem(sender);
		const refused = unkept ?? coordinator.sizeProblem() ?? coordinator.roomProblem();
		if (refused !== undefined) {
			change.undo();
			return err(refused);
		}
		for (const commits of allCommits) commits.setPhase("frozen");
		const ran = coordinator.run(() => {
			for (const { live } of allCommits) live.assumeEdit();
		});
		unlisted.end(mayBeStored(ran));
		return ok(ran.success ? { kind: "committed" } : { kind: "unfinished", cause: ran.error });
	};
	return whileReserved(platform, participants, busy, () => withUnlistedEdits(unlisted, commit));
}
