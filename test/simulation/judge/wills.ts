import { TraceCall } from "../../../kit/cloud/trace";
import { MARKER_STORE } from "../../../src/recovery/markerStore";
import { Court } from "./court";
import { describe, Edit, isUnawares, Take } from "./edit";
import { Excuse, EXCUSES } from "./excuses";
import { hasFailed } from "./holds";
import { FAILING, hasWarned, warnsOf } from "./warnings";

/** A taker tries a step of a will for 10 s, and its last try may hang as long. */
const FAILED_SECONDS = 25;
/** Rule T5.8: a spill that has failed is left alone for so long. */
const AVOIDED_SECONDS = 30;
/** The same rule: from so many seconds on, a write of the spill may count as failed. */
const SPILL_SECONDS = 2;

/** Whether nothing has kept the commits below an edit from having a will by `at` (rule E15). */
export function needsWill(court: Court, { server, at: madeAt }: Edit, at: number): boolean {
	const { commits, trail } = court;
	const lacksTails = ({ server: of, terms }: Edit): boolean =>
		of === server && terms.kind === "session" && !terms.hasTails;
	if (warnsOf(server, madeAt, at, FAILING) || hasWarned(server, 0, "no room for its players' edits")) return false;
	// A failed spill leaves a will no room, and an earlier warning of the same cause keeps that one quiet.
	const isFailedSpill = (call: TraceCall): boolean =>
		call.key === server.jobId &&
		call.service === "DataStore" &&
		hasFailed(call, at, SPILL_SECONDS) &&
		call.at <= at &&
		(call.answeredAt ?? at) + AVOIDED_SECONDS >= madeAt;
	if (warnsOf(server, madeAt, madeAt, ["trade"]) && court.holdsOf(server).calls.some(isFailedSpill)) return false;
	return commits.during(server, at, madeAt).every(({ reachesOut, keys, from, cause = "undecided" }) => {
		const isOut = (key: string): boolean => {
			const isLost = trail.takesOf(server, key, from, at).some((take) => isUnawares({ take, at: from }));
			return isLost || trail.editsOf(key).some(lacksTails);
		};
		return !reachesOut && cause === "undecided" && !keys.some(isOut);
	});
}

/** A server that takes its will back says so. */
export function judgeRevoked(court: Court, edit: Edit): void {
	const { server, key, revokedAt: at } = edit;
	if (at === undefined || court.trail.isOverwritten(edit, at)) return;
	if (warnsOf(server, at, at, ["trade"]) || hasWarned(server, edit.at, "edits are dropped")) return;
	// A partner's save or mark does not wait for tails that fail.
	const isFailing = court.holdsOf(server).ofTails.some((hold) => hold.from <= at && hold.until >= at);
	if (isFailing && warnsOf(server, at, at, FAILING)) return;
	court.raise({ rule: "told", at, key, server, edit, text: `${describe(edit)} has left the will without a warning` });
}

/** Why a taker could not have stored the will that had this edit. */
export function whyUnexecuted(court: Court, edit: Edit, take: Take): Excuse | undefined {
	const { server, heirs, landed } = edit;
	if (heirs === undefined) return undefined;
	// Its server has withdrawn some of its flags, so the locks go at different times. The first take ends the will.
	const isEarly = ({ young }: Take): boolean => heirs.some((key) => young.includes(key));
	const hasDropIn = court.trail.edits.some((each) => each.server === server && each.terms.isDropIn === true);
	const isPreempted = heirs.some((key) => {
		const taken = court.trail.takeOf(server, key, take.at + FAILED_SECONDS);
		if (taken === undefined || taken.at < landed!.at) return false;
		if (isEarly(taken)) return true;
		if (taken.isRelease || taken.isOverwrite || taken.by === undefined || court.blind.has(taken.by)) return true;
		// ProfileStore's API takes an overdue lock, which proves nothing of the others.
		return hasDropIn && court.holdsOf(taken.by).wasCutOff(server, taken.decidedAt);
	});
	const { stoppedAt, ofStores } = court.holdsOf(server);
	const isOfWill = (key = "", store = ""): boolean =>
		heirs.includes(key) || store === MARKER_STORE || key.sub(1, 6) === "CKTxn_";
	// Its server was only silent, and has gone on writing.
	const isAlive = stoppedAt > take.at && !ofStores.isEmpty();
	// The take of another heir may have given the will up long before.
	const takes = [take, ...heirs.mapFiltered((key) => court.trail.takeOf(server, key, take.at))];
	const isFailing = server.world.servers.some(
		(taker) =>
			taker !== server &&
			court.holdsOf(taker).ofStores.some(({ call, isSlow }) => {
				const isLately = takes.some(({ at, call: taking }) => {
					// The taking write itself may have been held up.
					const triedAt = taking?.at ?? at;
					return at >= landed!.at && call.at <= at + FAILED_SECONDS && call.at >= triedAt - FAILED_SECONDS;
				});
				return isLately && isSlow !== true && isOfWill(call.key, call.store);
			}),
	);
	return isEarly(take) || isPreempted || isAlive || isFailing ? EXCUSES.failedWill : undefined;
}
