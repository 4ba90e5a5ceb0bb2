import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import { judgeAhead } from "./ahead";
import { CommitSpans } from "./commitSpans";
import { Court } from "./court";
import { Alarm, describe, Edit, Terms } from "./edit";
import { Excuse } from "./excuses";
import { Holds } from "./holds";
import { checkLoad, judgeErased, judgeLoss, Load, Loss } from "./kept";
import { judgeSent } from "./sent";
import { Reader, Trail } from "./trail";
import { judgeRevoked } from "./wills";

/** How the search's counts begin. */
export const EXCUSED = "excused: ";
export const JUDGED = "edits judged";

/** Where a game's verdicts go. */
export interface Verdicts {
	broken(key: string, text: string, at?: number): void;
	count(what: string, times?: number): void;
}

/** The usual terms: a driver's session, with everything left to Baton. */
export const SESSION: Terms = { kind: "session", hasTails: true };

/**
 * Judges every edit of a game by two rules, Sent and Kept. The game tells it only what it has done and was answered; all
 * else comes from the trace. Make it after the game's other listeners of the cloud.
 */
export class Judge implements Court {
	public readonly trail: Trail;
	public readonly commits = new CommitSpans();
	public readonly blind = new Set<Server>();
	private readonly losses = new Array<Loss>();
	private readonly holds = new Map<Server, Holds>();
	private readonly excused = new Map<Excuse, Set<Edit>>();
	private readonly alarms = new Array<Alarm>();

	public constructor(
		private readonly world: World,
		reader: Reader,
		private readonly verdicts: Verdicts,
	) {
		this.trail = new Trail(world, reader, (edit) =>
			this.commits.landed(edit, (from) => this.trail.wasTaken(edit.server, edit.key, from, edit.at)),
		);
	}

	/** A profile has accepted an edit, or a call begins that is to store one. */
	public made(server: Server, key: string, id: defined, terms = SESSION): Edit {
		const edit = { id, key, server, terms, at: this.world.now() };
		this.trail.add(edit);
		return edit;
	}

	/** A call has told that these edits are stored. */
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

	/** A profile's `onLockLost` has told the game. */
	public toldLost(server: Server, key: string): void {
		for (const edit of this.trail.editsOf(key))
			if (edit.server === server && edit.take !== undefined) edit.toldAt ??= this.world.now();
	}

	public loaded(load: Load): void {
		for (const loss of checkLoad(this, load)) this.losses.push(loss);
	}

	/** Runs a call that replaces a record's data with what it has read at `readAt`. Yields as that does. */
	public overwrites<T>(server: Server, key: string, readAt: number, call: () => T): T {
		const overwrite = { server, key, readAt, from: this.world.now(), to: math.huge };
		this.trail.overwrites.push(overwrite);
		const answer = call();
		overwrite.to = this.world.now();
		return answer;
	}

	/** A player has waited longer on this server than the guarantees say. */
	public waited(server: Server, key: string, mostSeconds: number): void {
		const text = `a join on ${server.name} waits over ${mostSeconds} s`;
		this.raise({ rule: "waits", at: this.world.now(), key, text, server });
	}

	/** Counts an excuse that a game has used for something other than an edit. */
	public allow({ name }: Excuse): void {
		this.verdicts.count(EXCUSED + name);
	}

	/** Call it once, when the game is over. */
	public finish(): void {
		const { edits } = this.trail;
		const { verdicts } = this;
		for (const edit of edits) judgeSent(this, edit);
		for (const server of this.world.servers)
			judgeAhead(
				this,
				edits.filter((edit) => edit.server === server),
			);
		for (const edit of edits) judgeErased(this, edit);
		for (const edit of edits) judgeRevoked(this, edit);
		for (const loss of this.losses) judgeLoss(this, loss);
		verdicts.count(JUDGED, edits.size());
		for (const [{ name }, excused] of this.excused) verdicts.count(EXCUSED + name, excused.size());
		// One alarm of each rule for a record tells the story.
		const told = new Set<string>();
		for (const alarm of this.alarms.sort((a, b) => a.at < b.at || (a.at === b.at && a.text < b.text))) {
			const topic = `${alarm.rule} ${alarm.key}`;
			if (!told.has(topic)) verdicts.broken(alarm.key, alarm.text, alarm.at);
			told.add(topic);
		}
	}

	public holdsOf(server: Server): Holds {
		const holds = this.holds.get(server) ?? new Holds(server, this.trail.flushes);
		this.holds.set(server, holds);
		return holds;
	}

	public reach(state: string): void {
		this.verdicts.count(state);
	}

	public raise(alarm: Alarm): void {
		this.alarms.push(alarm);
	}

	public excuse(edit: Edit, excuse: Excuse): void {
		this.excused.set(excuse, (this.excused.get(excuse) ?? new Set<Edit>()).add(edit));
	}
}
