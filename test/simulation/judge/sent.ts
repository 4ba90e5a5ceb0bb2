import { CLOSE_SECONDS } from "../../../kit/cloud/server";
import { TraceCall } from "../../../kit/cloud/trace";
import { Court } from "./court";
import { describe, Edit, isUnawares, Terms } from "./edit";
import { Excuse, EXCUSES } from "./excuses";
import { hasFailed, Hold, putOff, RETRY_SECONDS } from "./holds";
import { FAILING, tellsLoss, warnedAt, warnsOf } from "./warnings";
import { needsWill } from "./wills";

/** Seconds within which an edit leaves its server, as docs/ship.md has them. */
export const SENT_SECONDS = {
	usual: 4,
	alone: 5,
	slowSave: 6,
	commit: 7,
	scannedCommit: 9,
	size: 14,
	uncovered: 60,
	covered: 460,
};
/** From when an edit has come near the long bounds, and how the search counts those. */
const NEAR_SECONDS = { uncovered: 50, covered: 390 };
export const REACHED = {
	uncovered: `a save after over ${NEAR_SECONDS.uncovered} s without tails`,
	covered: `a save after over ${NEAR_SECONDS.covered} s with tails`,
};
/** A save that is due waits for autosave's tick and a generation, and then takes its own time. */
const SAVING_SECONDS = 5;
/** Rule T3.3: the most that slow tails hold up a save. */
const WRITE_AHEAD_SECONDS = 14;
/** Rule E13: how long a save gives way to commits, and the most requests that they claim. */
export const GIVE_WAY = { seconds: 20, requests: 52 };
/** A closing server waits for its leavers, and then saves. */
const CLOSING_SECONDS = 8;
/** A server reports the second generation in a row that fails, and saves every minute from then on. */
export const NOTICE_SECONDS = 10;
const SCAN_SECONDS = 3;
/** The backlog holds a bystander's change for so long. */
export const HELD_SECONDS = 5;

/** When the edit's server has said that it is dropped with its commit. */
export function droppedAt({ commits }: Court, { server, key, at, landed, heirs }: Edit): number | undefined {
	if ((landed !== undefined && heirs === undefined) || commits.during(server, at, at, key).isEmpty())
		return undefined;
	return warnedAt(server, at, `"${key}"`, "edits are dropped");
}

/** When its server has said that the data are too large for any record. */
export function tooLargeAt({ trail }: Court, { server, key, at, landed }: Edit): number | undefined {
	// The warning of an earlier session does not count.
	const since = trail.takeOf(server, key, at)?.at ?? 0;
	return landed === undefined ? warnedAt(server, since, `"${key}"`, "is larger than a record's") : undefined;
}

/** The edit's own commits. Each holds it for as long as that commit's calls fail or are slow, and a pause more. */
function ownCommits(court: Court, { server, key, at }: Edit, beganBy: number): Array<Hold> {
	const { ofStores, freezes } = court.holdsOf(server);
	// A commit has many steps, and waits for those before it.
	const troubles = [...ofStores, ...freezes].map((hold) => ({ ...hold, isSlow: false }));
	return court.commits.during(server, beganBy, at, key).map(({ from, to }) => {
		const over = math.min(to, putOff(from + RETRY_SECONDS.record, troubles));
		return { from, until: over + SENT_SECONDS.usual, excuse: EXCUSES.ownCommit };
	});
}

/** Raises an alarm unless `holds` put the deadline off until `doneAt`. Returns the excuses that this has taken. */
function expectBy(
	court: Court,
	edit: Edit,
	{ deadline, doneAt, what }: { readonly deadline: number; readonly doneAt: number; readonly what: string },
	holds: () => ReadonlyArray<Hold>,
): ReadonlySet<Excuse> {
	const used = new Set<Excuse>();
	if (doneAt <= deadline) return used;
	const at = putOff(deadline, holds(), doneAt, ({ excuse }) => used.add(excuse));
	if (at >= doneAt) {
		for (const excuse of used) court.excuse(edit, excuse);
		return used;
	}
	const text = string.format("%s is in no %s by %.3f (%.3f)", describe(edit), what, at, doneAt);
	court.raise({ rule: "sent", at, key: edit.key, text, server: edit.server, edit });
	return new Set();
}

/** Whether its server has an unsaved edit that fits no generation, when this one's is due. */
function meetsOversize({ trail }: Court, edit: Edit): boolean {
	return trail.edits.some(
		({ terms, server, at, saved }) =>
			terms.isOversize === true &&
			server === edit.server &&
			at <= edit.at + SENT_SECONDS.usual &&
			(saved?.at ?? math.huge) > edit.at,
	);
}

/** An edit that no generation has taken waits for its record's one urgent save a minute. */
function behindLastSave(court: Court, { server, key, at, landed }: Edit): Array<Hold> {
	const saves = court
		.holdsOf(server)
		.calls.filter((call) => call.key === key && call.wrote && call.at < at + SCAN_SECONDS);
	const last = saves.pop();
	if (last === undefined || (landed !== undefined && landed.place !== "record")) return [];
	return [{ from: at, until: last.at + SENT_SECONDS.uncovered + SENT_SECONDS.usual, excuse: EXCUSES.oversize }];
}

/** With tails, the edit is in a generation or a save within seconds. Otherwise its server warns. */
function judgeTails(court: Court, edit: Edit, endsAt: number): void {
	const { server, key, at, landed, lapse: take = edit.take } = edit;
	const holds = court.holdsOf(server);
	// No tail counts without the lock.
	const doneAt = math.min(landed?.sentAt ?? endsAt, endsAt, isUnawares({ take, at }) ? take!.at : math.huge);
	if (take !== undefined && take.at <= at) return;
	const within = (seconds: number, excuse: Excuse, applies: boolean): Array<Hold> =>
		applies ? [{ from: at, until: at + seconds, excuse }] : [];
	const isDropIn = edit.terms.isDropIn === true;
	const isAlone = holds.wasAlone(at, at + SENT_SECONDS.usual);
	const isBehind = () => !court.commits.during(server, at + SENT_SECONDS.usual, at).isEmpty();
	const isLarge = () => warnsOf(server, at, doneAt, ["size"]) || meetsOversize(court, edit);
	const used = expectBy(court, edit, { deadline: at + SENT_SECONDS.usual, doneAt, what: "write" }, () => [
		...within(SENT_SECONDS.alone, EXCUSES.alone, isAlone),
		...within(SENT_SECONDS.slowSave, EXCUSES.slowSave, isAlone && warnsOf(server, at, doneAt, ["save"])),
		...within(SENT_SECONDS[isDropIn ? "scannedCommit" : "commit"], EXCUSES.commit, isBehind()),
		...within(SENT_SECONDS.size, EXCUSES.size, isLarge()),
		// Tails that fit no place wait for the saves of the largest profiles.
		...(isLarge() ? holds.ofStores : []),
		...(meetsOversize(court, edit) ? behindLastSave(court, edit) : []),
		...(needsWill(court, edit, doneAt) ? [] : ownCommits(court, edit, at)),
		// After an outage, the drop-in's scans fall in step with the first generation.
		...holds.ofTails.map((hold) => (isDropIn ? { ...hold, until: hold.until + SCAN_SECONDS } : hold)),
		...holds.freezes,
	]);
	if (used.isEmpty()) return;
	const played = holds.playedBetween(at, math.min(doneAt, holds.stoppedAt));
	if (played <= NOTICE_SECONDS + (isBehind() ? HELD_SECONDS : 0)) return;
	const isOnTop = !ownCommits(court, edit, at).isEmpty();
	if (warnsOf(server, at, doneAt, isOnTop ? [...FAILING, "trade"] : FAILING)) return;
	if (edit.overruled !== undefined && doneAt <= overruledSince(court, edit) + NOTICE_SECONDS)
		return court.excuse(edit, EXCUSES.overruled);
	const text = string.format("%s is in no write for %.1f s, without a warning", describe(edit), played);
	court.raise({ rule: "told", at: doneAt, key, text, server, edit });
}

/** A save that was due by `deadline`, if its server found itself short of requests then. Waiting commits are in no trace. */
function behindCommits({ server }: Edit, deadline: number): Array<Hold> {
	const left = server.dataStores.budgetsTold.get(math.floor(deadline)) ?? math.huge;
	return left < GIVE_WAY.requests
		? [{ from: deadline, until: deadline + GIVE_WAY.seconds, excuse: EXCUSES.budget }]
		: [];
}

/** Rules E6 and E7: a save waits for its profile's latest changes, which the commits that run at `dueAt` may hold. */
function inBacklog({ commits, trail }: Court, { server, key }: Edit, dueAt: number): Array<Hold> {
	const changes = trail.editsOf(key).filter((edit) => edit.server === server && edit.at <= dueAt);
	return commits
		.during(server, dueAt, dueAt)
		.filter(({ from }) => changes.some(({ at }) => at >= from))
		.map(({ from }) => ({ from, until: from + SENT_SECONDS.commit, excuse: EXCUSES.backlog }));
}

/** Seconds until an edit's save is due. */
function periodOf({ hasTails, saveSeconds }: Terms, isCovered: boolean): number {
	if (!hasTails) return saveSeconds ?? SENT_SECONDS.uncovered;
	if (isCovered) return saveSeconds ?? SENT_SECONDS.covered;
	return math.min(saveSeconds ?? math.huge, SENT_SECONDS.uncovered + NOTICE_SECONDS);
}

/** The edit is in its record within a period of saves, or its server has found out that the lock is gone. */
function judgeSaves(court: Court, edit: Edit, endsAt: number): void {
	const { server, key, at, terms, landed, saved } = edit;
	const holds = court.holdsOf(server);
	// A server cannot know that its tails count no more.
	const isCovered = landed !== undefined ? landed.place !== "record" : isUnawares(edit) && terms.hasTails;
	const closedBy = math.max(at, holds.closingAt ?? math.huge) + CLOSING_SECONDS;
	const deadline = math.min(at + periodOf(terms, isCovered) + SAVING_SECONDS, closedBy);
	const foundOutAt = isUnawares(edit) ? foundOut(court, edit) : undefined;
	const doneAt = math.min(saved?.sentAt ?? endsAt, endsAt, foundOutAt ?? math.huge);
	const troubles = (): Array<Hold> => [
		...behindCommits(edit, deadline),
		// Each retry gives way as the first try does.
		...holds.ofRecord(key).mapFiltered((hold) => (hold.isSlow ? undefined : behindCommits(edit, hold.until)[0])),
		// A release waits for a transaction's call, also one whose function has refused.
		...((holds.closingAt ?? math.huge) <= deadline ? holds.ofStores : []),
		// A flush needs the store's clock, and waits for its server's transactions, which may wait for other keys.
		...(terms.kind === "lockless"
			? [...holds.ofStores, ...holds.ofLocked(key, (call) => court.trail.wasLocked(call))]
			: holds.ofRecord(key)),
		...ownCommits(court, edit, math.huge),
		...holds.freezes,
	];
	expectBy(court, edit, { deadline, doneAt, what: "save" }, () => {
		const others = troubles();
		if (terms.kind === "session")
			for (const hold of inBacklog(court, edit, putOff(deadline, others))) others.push(hold);
		// The save waits for the tails once nothing else holds it.
		const from = putOff(deadline, others);
		const isSlow = holds.ofTails.some((hold) => hold.from <= from && hold.until >= at);
		return isSlow ? [...others, { from, until: from + WRITE_AHEAD_SECONDS, excuse: EXCUSES.slowTails }] : others;
	});
	const isByClock = saved !== undefined && doneAt <= deadline && doneAt < endsAt;
	const kind = isCovered ? "covered" : "uncovered";
	if (isByClock && doneAt - at > NEAR_SECONDS[kind]) court.reach(REACHED[kind]);
	if (landed !== undefined || edit.overwrittenAt !== undefined || edit.isRedone === true) return;
	if (foundOutAt !== undefined) court.excuse(edit, EXCUSES.lostLock);
	const isOver = foundOutAt !== undefined ? server.alive : endsAt > holds.stoppedAt;
	if (isOver && edit.toldAt === undefined && !tellsLoss(server, at, key))
		court.raise({ rule: "told", at: doneAt, key, text: `${describe(edit)} is lost without a word`, server, edit });
}

/** When a call of the edit's server has first met another's lock. With `isRefused`, a message's write does not count. */
function foundOut(
	court: Court,
	{ server, key, at, take, toldAt = -1 }: Pick<Edit, "server" | "key" | "at" | "take" | "toldAt">,
	isRefused = take!.isRelease,
	isHeard?: (call: TraceCall) => boolean,
): number | undefined {
	const since = math.max(at, take!.at);
	const { calls, checks } = court.holdsOf(server);
	return calls.find(
		(call) =>
			call.key === key &&
			// Another read counts only if its answer ends the session, as after an erasure's hint.
			(call.op === "UpdateAsync" || checks.has(call) || call.answeredAt === toldAt) &&
			call.failure === undefined &&
			!(isRefused && call.wrote) &&
			isHeard?.(call) !== false &&
			// A frozen server hears late what the store had answered before the take.
			(call.appliedAt ?? math.huge) >= take!.at &&
			(call.answeredAt ?? 0) >= since,
	)?.answeredAt;
}

/** When its server has first seen that a lock of the edit's will is gone. */
function overruledSince(court: Court, { server, overruled }: Edit): number {
	const { unchecked, stoppedAt } = court.holdsOf(server);
	const isHeard = (call: TraceCall): boolean => !unchecked.has(call) && !hasFailed(call, stoppedAt);
	let first = math.huge;
	for (const [key, take] of overruled!.takes)
		first = math.min(first, foundOut(court, { server, key, at: take.at, take }, true, isHeard) ?? math.huge);
	return first;
}

/** Edits go with their commit only if others have overruled it while its server was in trouble. */
function judgeDrop(court: Court, edit: Edit, at: number): void {
	const { server, key } = edit;
	const { ofStores, freezes } = court.holdsOf(server);
	const [span] = court.commits.during(server, edit.at, edit.at, key);
	// Baton keeps room in the quotas for its commits, so only what the game's weather has done counts.
	const outages = ofStores.filter(
		({ call }) => call.failure?.find("KeyThrottled")[0] === undefined || call.fault !== undefined,
	);
	const isStuck = [...outages, ...freezes].some(({ from, until: to }) => from <= at && to >= span.from);
	const isCut = (court.holdsOf(server).closingAt ?? math.huge) <= at;
	const isTaken = span.keys.some((each) => court.trail.wasTaken(server, each, span.from, at));
	if (isTaken || (!isCut && isStuck)) return court.excuse(edit, EXCUSES.overruled);
	// It froze before the will was due, and has no time left to write one.
	if (freezes.some(({ from, until: to }) => from <= edit.at + SENT_SECONDS.commit && to >= at))
		return court.excuse(edit, EXCUSES.frozenWill);
	if (isStuck && !needsWill(court, edit, at)) return court.excuse(edit, EXCUSES.noWill);
	const text = `${describe(edit)} is dropped with its commit (${isCut ? "the server closes" : span.cause})`;
	court.raise({ rule: "dropped", at, key, text, server, edit });
}

/** Sent: an edit leaves its server in time, whether or not that server ever crashes. */
export function judgeSent(court: Court, edit: Edit): void {
	const { server, terms } = edit;
	if (terms.kind !== "session" && terms.kind !== "lockless") return;
	const { stoppedAt, closingAt, hasClosed } = court.holdsOf(server);
	let endsAt = math.min(hasClosed ? closingAt! + CLOSE_SECONDS + 1 : stoppedAt, edit.overwrittenAt ?? math.huge);
	const [dropped, tooLarge] = [droppedAt(court, edit), tooLargeAt(court, edit)];
	if (tooLarge !== undefined) return court.excuse(edit, EXCUSES.tooLarge);
	if (dropped !== undefined) {
		judgeDrop(court, edit, dropped);
		endsAt = math.min(endsAt, dropped);
	}
	if (terms.hasTails)
		judgeTails(court, edit, math.min(endsAt, stoppedAt - (hasClosed ? server.world.switches.teardownSeconds : 0)));
	judgeSaves(court, edit, endsAt);
}
