import { Server } from "../../../kit/cloud/server";
import { TraceCall } from "../../../kit/cloud/trace";
import { TAILS } from "../tailLog";
import { Court } from "./court";
import { describe, Edit, Take } from "./edit";
import { Exemption, EXEMPTIONS } from "./exemptions";
import { ASKED_SECONDS, isPrompt } from "./incidents";
import { hasWarned } from "./warnings";
import { whyUnexecuted } from "./wills";

/** How old a proof of a stop may be when the taking transform runs, and a little for its read. */
const PROOF_SECONDS = 4;

/** No release is given up sooner. */
const GIVEN_UP_SECONDS = 5;

/** Parts of the warnings by which a taker tells of a loss. */
const LOSSES = ["may be lost", "may lack", "edits are dropped"];

/** What a server was given as a record's data. */
export interface Load {
	readonly server: Server;
	readonly key: string;
	readonly ids: ReadonlyArray<defined>;
	/** When it began. */
	readonly since: number;
}

/** An edit that had landed, and that a load has lacked. */
export interface Loss {
	readonly edit: Edit;
	readonly load: Load;
	readonly at: number;
}

/** Kept: a load has, exactly once, all that was confirmed or had landed when it began. Returns what it lacks. */
export function checkLoad(court: Court, load: Load): Array<Loss> {
	const { server, key, ids, since } = load;
	const at = server.world.now();
	const found = new Set<defined>();
	for (const id of ids) {
		if (found.has(id)) court.raise({ rule: "kept", at, key, server, text: `${server.name} loads ${id} twice` });
		found.add(id);
	}
	const waiting = court.trail.waitingIn(key);
	return court.trail.editsOf(key).mapFiltered((edit) => {
		const isDue = math.min(edit.landed?.at ?? math.huge, edit.confirmedAt ?? math.huge) < since;
		if (!isDue || edit.isLost === true || found.has(edit.id) || waiting.has(edit.id)) return undefined;
		edit.isLost = true;
		return { edit, load, at };
	});
}

/** Kept at every instant, so also without a crash: a server's tails have an edit until its record does. */
export function judgeErased(court: Court, edit: Edit): void {
	const { key, server, erasedAt: at } = edit;
	if (at === undefined || court.trail.isOverwritten(edit, at)) return;
	court.raise({
		rule: "kept",
		at,
		key,
		server,
		edit,
		text: `${describe(edit)} has left the tails, and is not saved`,
	});
}

/** Whether an entry from before the edit has landed late, in place of the lost one. */
function isReplaced(court: Court, { server, at: madeAt }: Edit, { at }: Take): boolean {
	const isEntry = ({ service, store, key, wrote, appliedAt = 0 }: TraceCall): boolean =>
		service === "MemoryStore" && store === TAILS && key === server.jobId && wrote && appliedAt < at;
	return court.incidentsOf(server).calls.some((late) => {
		if (!isEntry(late) || late.at >= madeAt) return false;
		return court.trail.flushes.some((lostAt) => lostAt > madeAt && lostAt < late.appliedAt!);
	});
}

/** Why the taker could not have read the tail with this edit. */
function whyUnread(court: Court, edit: Edit, take: Take): Exemption | undefined {
	const { server, landed, enteredAt = math.huge, heirs } = edit;
	// A will no longer counts once a later generation has the edit in an ordinary tail.
	const isSpilled = edit.isSpilled === true && !(edit.isSpilledInWill === true && heirs === undefined);
	const { by, decidedAt } = take;
	// Its release had failed or was given up, the player had come back, and then it has landed after all.
	if (take.isRelease && take.call !== undefined) {
		const { at, failure } = take.call;
		if (at + (failure !== undefined ? 0 : GIVEN_UP_SECONDS) <= edit.at) return EXEMPTIONS.lateRelease;
	}
	if (by === undefined || take.isRelease) return undefined;
	if (court.blind.has(by)) return EXEMPTIONS.unread;
	const wasSilent = court.incidentsOf(server).wasLogDisturbed(decidedAt - PROOF_SECONDS, decidedAt);
	if (wasSilent && landed!.at > decidedAt - PROOF_SECONDS) return EXEMPTIONS.returned;
	// The taker had read only the will, which the returning holder's writes have ended.
	if (wasSilent && (edit.unwilledAt ?? -math.huge) > decidedAt - PROOF_SECONDS) return EXEMPTIONS.failedWill;
	if (!isSpilled && court.trail.flushes.some((at) => at >= enteredAt && at <= take.at)) return EXEMPTIONS.missing;
	if (!isSpilled && isReplaced(court, edit, take)) return EXEMPTIONS.missing;
	return !isSpilled && court.incidentsOf(by).wasCutOff(server, decidedAt) ? EXEMPTIONS.missing : undefined;
}

/** Whether somebody has warned of tails that are out of reach, or nobody could know of them. */
function isTold(court: Court, edit: Edit, take: Take): boolean {
	const { server, key } = edit;
	const { at } = take;
	const { by, call } = take.removal ?? take;
	// A taker knows whose lock it took only from the answer of that write.
	const isHeard =
		call !== undefined &&
		call.fault === undefined &&
		isPrompt(call) &&
		call.answeredAt! < (by!.endedAt ?? math.huge);
	// Nor can it tell a server that never had a spill from one that a sweep has cleared away.
	if (!isHeard || (court.trail.listed.get(server.jobId) ?? math.huge) > at) return true;
	if (isReplaced(court, edit, take)) return true;
	const isSwept = server.world.servers.some((other) =>
		hasWarned(other, 0, `crashed server ${server.jobId}`, "may be lost"),
	);
	return (
		isSwept ||
		LOSSES.some((part) =>
			server.world.servers.some((any) =>
				hasWarned(any, (take.call ?? call).at - ASKED_SECONDS, `"${key}"`, part),
			),
		)
	);
}

/** Call it at the end of the game, since the warning of a loss may follow the load. */
export function judgeLoss(court: Court, { edit, load, at }: Loss): void {
	const { key, server, take, saved, landed, confirmedAt } = edit;
	if (edit.overwrittenAt !== undefined) return court.exempt(edit, EXEMPTIONS.overwritten);
	// An escrow's lost step is made again under its id, so the record may get it after the load.
	const isInTail = (saved?.at ?? math.huge) > at && confirmedAt === undefined && take !== undefined;
	// `judgeRevoked` checks the cause and the warning.
	if (isInTail && edit.revokedAt !== undefined) return court.exempt(edit, EXEMPTIONS.noWill);
	const exemption = isInTail ? (whyUnread(court, edit, take) ?? whyUnexecuted(court, edit, take)) : undefined;
	const had =
		landed !== undefined
			? string.format("was in the %s at %.3f", (saved ?? landed).place, (saved ?? landed).at)
			: "was confirmed";
	const text = `${describe(edit)} ${had}, and a load on ${load.server.name} lacks it`;
	if (exemption === undefined) return court.raise({ rule: "kept", at, key, text, server, edit });
	court.exempt(edit, exemption);
	// Its own server has warned.
	if (exemption === EXEMPTIONS.lateRelease && hasWarned(server, take!.call!.at, `"${key}"`, "goes on here")) return;
	if (exemption === EXEMPTIONS.failedWill && hasWarned(server, edit.at, `"${key}"`, "edits")) return;
	const isBlind = [take!, take!.removal ?? take!].some(({ by }) => by !== undefined && court.blind.has(by));
	if (exemption !== EXEMPTIONS.returned && !isBlind && !isTold(court, edit, take!))
		court.raise({ rule: "told", at, key, text: `${text}, without a warning`, server, edit });
}
