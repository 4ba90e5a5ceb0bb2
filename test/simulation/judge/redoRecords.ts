import { Server } from "../../../kit/cloud/server";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { CheckerContext } from "./checkerContext";
import { describe, Edit, isUnawares, Take } from "./edit";
import { Exemption, EXEMPTIONS } from "./exemptions";
import { BACKOFF_SECONDS, hasFailed, overlaps } from "./incidents";
import { FAILING, hasWarned, warnsOf } from "./warnings";

/** A recovering server tries a step of a redo record for 15 s, and its last try may hang. */
const FAILED_SECONDS = 30;
/** Rule E18: a redo record that keeps failing is not given up sooner. */
const PATIENCE_SECONDS = 500;
/** Rule T5.8: a log write that takes this long may count as failed. */
const TIMEOUT_SECONDS = 2;

/** Whether the server's log has failed in this interval or was still avoiding a failed store, and it has warned of that. */
function hasFailingLog(checker: CheckerContext, server: Server, from: number, to: number): boolean {
	const failures = checker
		.incidentsOf(server)
		.ofLog.filter((span) => overlaps([span], from - BACKOFF_SECONDS, to))
		.mapFiltered(({ call }) => call)
		.filter((call) => call.outcome === "cancelled" || hasFailed(call, to, TIMEOUT_SECONDS));
	return !failures.isEmpty() && warnsOf(server, from, FAILING);
}

/** Returns true if nothing kept the commits that an edit depends on from having a redo record by `at` (rule E15). */
export function needsRedo(checker: CheckerContext, { server, at: madeAt }: Edit, at: number): boolean {
	const { commits, trail } = checker;
	const lacksTails = ({ server: of, terms }: Edit): boolean =>
		of === server && terms.kind === "session" && !terms.hasTails;
	if (hasFailingLog(checker, server, madeAt, at)) return false;
	return commits.during(server, at, madeAt).every(({ reachesOut, keys, from, cause = "undecided" }) => {
		const isOut = (key: string): boolean => {
			const isLost = trail.takesOf(server, key, from, at).some((take) => isUnawares({ take, at: from }));
			return isLost || trail.editsOf(key).some(lacksTails);
		};
		return !reachesOut && cause === "undecided" && !keys.some(isOut);
	});
}

/** Checks that a server removes an edit from its redo record only for a cause, and with a warning. */
export function judgeRevoked(checker: CheckerContext, edit: Edit): void {
	const { server, key, revokedAt: at } = edit;
	if (at === undefined || checker.trail.isOverwritten(edit, at)) return;
	// A partner's save or logged release does not wait for a slow log, and ends the redo record.
	const hasCause = !needsRedo(checker, edit, at) || checker.incidentsOf(server).wasLogDisturbed(at, at);
	const isReported = warnsOf(server, at, [...FAILING, "trade"]) || hasWarned(server, edit.at, "[edits_dropped]");
	if (hasCause && isReported) return;
	const text = `${describe(edit)} has left the redo record without a ${hasCause ? "warning" : "cause"}`;
	checker.raise({ rule: hasCause ? "told" : "kept", at, key, server, edit, text });
}

/** Returns why a recovering server could not have stored the redo record that had this edit. */
export function whyUnexecuted(checker: CheckerContext, edit: Edit, take: Take): Exemption | undefined {
	const { server, redoKeys, landed } = edit;
	if (redoKeys === undefined) return undefined;
	const isPreempted = redoKeys.some((key) => {
		const taken = checker.trail.takeOf(server, key, take.at + FAILED_SECONDS);
		if (taken === undefined || taken.at < landed!.at) return false;
		// The desk, which cannot read the log, may also remove a lock that a taker has only fenced.
		const isBlind = [taken, taken.removal ?? taken].some(({ by }) => by === undefined || checker.blind.has(by));
		return taken.isRelease || taken.isOverwrite || isBlind;
	});
	const { stoppedAt, ofStores } = checker.incidentsOf(server);
	const isOfRedo = (key = "", store = ""): boolean =>
		redoKeys.includes(key) || store === MARKER_STORE || key.sub(1, 6) === "CKTxn_";
	// The recovery of another participant may have abandoned the redo record long before.
	const takes = [take, ...redoKeys.mapFiltered((key) => checker.trail.takeOf(server, key, take.at))];
	// Its server only missed heartbeats, and has kept writing after it lost one of the redo record's locks.
	const isAlive =
		!ofStores.isEmpty() && takes.some((each) => each.at < stoppedAt && (each === take || each.at >= landed!.at));
	const isFailing = server.world.servers.some(
		(taker) =>
			taker !== server &&
			checker.incidentsOf(taker).ofStores.some(({ call }) => {
				const isLately = takes.some(({ at, call: taking }) => {
					// The write that took the lock may itself have been delayed.
					const triedAt = taking?.at ?? at;
					return at >= landed!.at && call.at <= at + FAILED_SECONDS && call.at >= triedAt - FAILED_SECONDS;
				});
				return (
					isLately && (call.outcome !== "ok" || hasFailed(call, math.huge)) && isOfRedo(call.key, call.store)
				);
			}),
	);
	// Its server has cleared `Presence` in only some of its locks, so they expire at different times.
	const isEarly = takes.some(({ young }) => redoKeys.some((key) => young.includes(key)));
	const isOutwaited = (isFailing || isEarly) && take.at >= landed!.at + PATIENCE_SECONDS;
	// Rule E17: a participant's save after its own commit ends the redo record, and does not wait for a failing log.
	const isSavedAhead = checker.trail.edits.some(({ server: of, key, saved }) => {
		if (of !== server || !redoKeys.includes(key) || saved === undefined) return false;
		return (
			saved.at > (edit.carrier?.appliedAt ?? landed!.at) &&
			saved.at < stoppedAt &&
			hasFailingLog(checker, server, saved.at, stoppedAt)
		);
	});
	return isPreempted || isAlive || isSavedAhead || isOutwaited ? EXEMPTIONS.failedRedo : undefined;
}
