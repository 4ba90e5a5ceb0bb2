import { Extras, Platform } from "../frontEnd/entry";
import { Author } from "./overwrites";
import { scannerOf } from "./scanner";
import { Session } from "./session";

/** The function of each `TradeAsync`, for the warnings of rule S32. */
export const authors = new WeakMap<Extras, Author>();

/** A `TableWatch`: a profile of the drop-in that a commit's function changes takes part in that commit. Does not yield. */
export function watchUnlisted(platform: Platform, extras: Extras, listed: ReadonlyArray<object>): () => void {
	const others = (scannerOf(platform).sessions as ReadonlyArray<Session>)
		.filter((session) => session.isActive() && !listed.includes(session.core.commits()))
		.map((session) => ({ session, before: session.checkpoint() }));
	return () => {
		for (const { session, before } of others) {
			// An undo would also take back what the game does at a session's end.
			if (!session.isActive() || before.isUnchanged()) continue;
			extras.onUndo(() => {
				before.restore();
				session.dropOutcome();
			});
			const side = session.core.commits();
			if (!extras.admits(side)) continue;
			extras.onJoin(() => {
				const data = session.scanOutcome(authors.get(extras)) ? session.core.unstage() : undefined;
				if (data !== undefined) extras.stage(side, data);
			});
		}
	};
}
