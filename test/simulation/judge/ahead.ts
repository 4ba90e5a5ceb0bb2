import { Court } from "./court";
import { droppedAt } from "./drops";
import { describe, Edit } from "./edit";
import { EXEMPTIONS } from "./exemptions";
import { hasLargeLog, isTooLarge } from "./sizes";
import { FAILING, warnsOf } from "./warnings";
import { needsWill } from "./wills";

/** A timer may wake this much early. */
const MOMENT_SECONDS = 0.05;
/** Rule E7: other players' edits wait this long for a commit. */
const HELD_SECONDS = 5;
/** Baton reports a failing log from its second failure on, which takes up to this long. */
const NOTICE_SECONDS = 10;

/** How an edit has landed. A mark stands in for a save. */
function wayOf({ terms, landed }: Edit): string {
	if (terms.kind === "message") return "message";
	return landed!.place === "record" || landed!.place === "mark" ? "save" : "generation";
}

/** Whether the guarantees let `later` be stored without `edit`. */
function isAllowed(court: Court, edit: Edit, later: Edit): boolean {
	const { server, key, at, lapse: take = edit.take } = edit;
	const { at: storedAt } = later.landed!;
	// Those losses are judged by themselves.
	if ((take !== undefined && take.at <= storedAt) || isTooLarge(court, edit)) return true;
	if (math.min(droppedAt(court, edit) ?? math.huge, edit.overwrittenAt ?? math.huge) <= storedAt) return true;
	// Its server has logged a will, and cannot know that one of its locks is gone.
	if ((edit.overruledAt ?? math.huge) <= storedAt) {
		court.exempt(edit, EXEMPTIONS.overruled);
		return true;
	}
	// Commits queue behind each other, and the backlog passes all of them once the first is slow.
	const isOnTop = !court.commits.during(server, at, at, key).isEmpty();
	const isSlow = !court.commits
		.during(server, storedAt - HELD_SECONDS + MOMENT_SECONDS, math.min(at, storedAt - HELD_SECONDS))
		.isEmpty();
	if (isOnTop && isSlow && !needsWill(court, edit, storedAt) && warnsOf(server, at, ["trade"])) {
		court.exempt(edit, EXEMPTIONS.noWill);
		return true;
	}
	if (wayOf(later) === "generation") return false;
	const incidents = court.incidentsOf(server);
	if (!incidents.wasLogDisturbed(at, storedAt) && !hasLargeLog(court, edit, storedAt)) return false;
	// A mark does not wait for a failing spill, so a brief failure can end before Baton reports it.
	const isMark = later.landed!.place === "mark";
	const isBrief = isMark && math.min(edit.landed?.at ?? math.huge, incidents.stoppedAt) <= storedAt + NOTICE_SECONDS;
	if (!isBrief && !warnsOf(server, at, isOnTop && isMark ? [...FAILING, "trade"] : FAILING)) return false;
	court.exempt(edit, EXEMPTIONS.savedAhead);
	return true;
}

/** Edits with one id that a game has made without a yield are the halves of a gift, and neither may be stored alone. */
function firstHalf(edits: ReadonlyArray<Edit>, index: number): Edit | undefined {
	const { id, at } = edits[index];
	for (let before = index - 1; before >= 0 && edits[before].at === at; before--)
		if (edits[before].id === id && edits[before].terms.kind === "session") return edits[before];
	return undefined;
}

/**
 * Checks that nothing is stored before the earlier edits of its server, since a crash then could duplicate an item.
 * `edits` are those of one server.
 */
export function judgeAhead(court: Court, edits: ReadonlyArray<Edit>): void {
	/** For each way to land, the later edit that came first. An exemption for one way must not hide another. */
	const first = new Map<string, Edit>();
	const note = (edit: Edit | undefined): void => {
		if (edit?.landed === undefined || !edit.terms.hasTails) return;
		if (edit.landed.at <= (first.get(wayOf(edit))?.landed?.at ?? math.huge)) first.set(wayOf(edit), edit);
	};
	for (let index = edits.size() - 1; index >= 0; index--) {
		const edit = edits[index];
		const { terms, landed, server, key } = edit;
		if (!terms.hasTails) continue;
		note(firstHalf(edits, index));
		for (const way of terms.kind === "session" ? ["generation", "save", "message"] : []) {
			const later = first.get(way);
			if (later === undefined || later.landed!.at >= (landed?.at ?? math.huge) || isAllowed(court, edit, later))
				continue;
			const { at, place } = later.landed!;
			const text = `${describe(edit)} is in no write yet, and the later ${describe(later)} of ${later.key} is in the ${place}`;
			court.raise({ rule: "ahead", at, key, text, server, edit });
		}
		note(edit);
	}
}
