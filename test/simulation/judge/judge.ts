import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { awaitRecovery, faultsEndedAt } from "../common/recoveryBound";
import { judgeAhead } from "./ahead";
import { CommitSpans } from "./commitSpans";
import { CheckerContext } from "./checkerContext";
import { Alarm, describe, Edit, Terms } from "./edit";
import { Exemption } from "./exemptions";
import { Incidents } from "./incidents";
import { checkLoad, judgeErased, judgeLoss, Load, Loss } from "./kept";
import { checkProgress, isPending } from "./progress";
import { Reader, Trail } from "./trail";
import { judgeRevoked } from "./redoRecords";
import { warnedAt } from "./warnings";

/** The prefixes of the counters that the search prints. */
export const EXEMPTED = "exempted: ";
export const UNCHECKED = "unchecked: ";
export const JUDGED = "edits judged";

/** Receives a game's broken rules and counters. */
export interface Verdicts {
	broken(key: string, text: string, at?: number): void;
	count(what: string, times?: number): void;
}

/** The guarantees of a driver's session with default options. */
export const SESSION: Terms = { kind: "session", hasTails: true };

/**
 * Checks every edit of a game for safety and progress. The game reports only its calls and their results; everything
 * else comes from the trace. Make it after the game's other listeners of the cloud.
 */
export class Judge implements CheckerContext {
	public readonly trail: Trail;
	public readonly commits = new CommitSpans();
	public readonly blind = new Set<Server>();
	private readonly losses = new Array<Loss>();
	private readonly incidents = new Map<Server, Incidents>();
	private readonly exempted = new Map<Exemption, Set<Edit>>();
	private readonly alarms = new Array<Alarm>();

	public constructor(
		private readonly world: World,
		reader: Reader,
		private readonly verdicts: Verdicts,
	) {
		this.trail = new Trail(world, reader, this.blind, (edit) =>
			this.commits.landed(edit, (from) => this.trail.wasTaken(edit.server, edit.key, from, edit.at)),
		);
	}

	/** Call this when a profile has accepted an edit, or before a call that stores one. */
	public made(server: Server, key: string, id: defined, terms = SESSION): Edit {
		const edit = { id, key, server, terms, at: this.world.now() };
		this.trail.add(edit);
		return edit;
	}

	/** Call this when a call has reported that these edits are stored. */
	public confirmed(key: string, ids: ReadonlyArray<defined>): void {
		const told = new Set(ids);
		for (const edit of this.trail.editsOf(key)) {
			if (!told.has(edit.id) || edit.confirmedAt !== undefined) continue;
			edit.confirmedAt = this.world.now();
			if (edit.landed !== undefined) continue;
			const text = `${describe(edit)} is confirmed before it is stored`;
			this.raise({ rule: "kept", at: edit.confirmedAt, key, text, server: edit.server, edit });
		}
	}

	/** Call this when a profile's `onLockLost` has fired. */
	public toldLost(server: Server, key: string): void {
		for (const edit of this.trail.editsOf(key))
			if (edit.server === server && edit.take !== undefined) edit.isLockLossReported = true;
	}

	public loaded(load: Load): void {
		for (const loss of checkLoad(this, load)) this.losses.push(loss);
	}

	/** Runs a call that replaces a record's data with what it read at `readAt`. Yields if that call does. */
	public overwrites<T>(server: Server, key: string, readAt: number, call: () => T): T {
		const overwrite = { server, key, readAt, from: this.world.now(), to: math.huge };
		this.trail.overwrites.push(overwrite);
		const answer = call();
		overwrite.to = this.world.now();
		return answer;
	}

	/** Counts an exemption that a game has used for something other than an edit. */
	public allow({ name }: Exemption): void {
		this.verdicts.count(EXEMPTED + name);
	}

	/** Call this once, when the game is over. If the faults have ended, it yields until running servers have saved. */
	public finish(): void {
		const { edits } = this.trail;
		const { verdicts, world } = this;
		const healedAt = faultsEndedAt(world);
		if (healedAt < math.huge)
			for (const edit of edits) awaitRecovery(world, () => !isPending(edit, healedAt), math.huge);
		for (const edit of edits) checkProgress(this, edit, healedAt);
		for (const server of world.servers)
			judgeAhead(
				this,
				edits.filter((edit) => edit.server === server),
			);
		for (const edit of edits) judgeErased(this, edit);
		for (const edit of edits) judgeRevoked(this, edit);
		for (const loss of this.losses) judgeLoss(this, loss);
		// No game edits a value from outside that its players have changed.
		for (const server of world.servers) {
			const at = warnedAt(server, 0, "[recovery_conflict]");
			if (at !== undefined) verdicts.broken("", `${server.name} reports a conflict with an outside edit`, at);
		}
		verdicts.count(JUDGED, edits.size());
		for (const [{ name }, exempted] of this.exempted) verdicts.count(EXEMPTED + name, exempted.size());
		// Report each rule only once for each record.
		const told = new Set<string>();
		for (const alarm of this.alarms.sort((a, b) => a.at < b.at || (a.at === b.at && a.text < b.text))) {
			const topic = `${alarm.rule} ${alarm.key}`;
			if (!told.has(topic)) verdicts.broken(alarm.key, alarm.text, alarm.at);
			told.add(topic);
		}
	}

	public incidentsOf(server: Server): Incidents {
		const incidents = this.incidents.get(server) ?? new Incidents(server, this.trail.flushes);
		this.incidents.set(server, incidents);
		return incidents;
	}

	public reach(state: string): void {
		this.verdicts.count(state);
	}

	public raise(alarm: Alarm): void {
		this.alarms.push(alarm);
	}

	public exempt(edit: Edit, exemption: Exemption): void {
		this.exempted.set(exemption, (this.exempted.get(exemption) ?? new Set<Edit>()).add(edit));
	}
}
