import { Moment } from "../api/host";
import { StoredVersion } from "../cloud/datastore/key-history";
import { KickNote } from "../cloud/players";
import { World } from "../cloud/world";
import { isKept } from "./kept";
import { changesOf, dataIn, isRecord } from "./stored";

interface StoredLine extends Moment {
	readonly place: string;
	readonly version: StoredVersion;
}

/** Something that happened. */
export interface Line extends Moment {
	text: string;
}

/** When a server sent a remote event, which has more than its arguments. */
export function momentOf(event: object): Moment {
	return (event as { readonly moment: Moment }).moment;
}

/** What happened in a game, in the words of its reader. */
export class Story {
	/** Who comes and goes in the end is of no interest. */
	public isCalm = false;
	private readonly told = new Array<Line>();
	/** When each Player began to leave by itself. */
	private readonly leftAt = new Map<Player, number>();
	private readonly stored = new Array<StoredLine>();
	private readonly kicks = new Map<KickNote, Moment>();
	private order = 0;

	public constructor(private readonly world: World) {}

	/** The place in the story of what happens now. */
	public stamp(): Moment {
		this.stampKicks();
		return { at: this.world.now(), order: ++this.order };
	}

	/** Whether no time has passed since a line, and nothing else has happened. */
	public isLatest({ at, order }: Line): boolean {
		this.stampKicks();
		return at === this.world.now() && order === this.order;
	}

	public tellStored(store: string, key: string, version: StoredVersion): void {
		if (!isKept(store, key)) this.stored.push({ ...this.stamp(), place: `${store}/${key}`, version });
	}

	/** Somebody or something comes or goes. */
	public tellWay(text: string): void {
		if (!this.isCalm) this.tell(text);
	}

	public tellLeaving(player: Player, server: string): void {
		this.leftAt.set(player, this.world.now());
		this.tellWay(`${player.Name} leaves server ${server}`);
	}

	/** Games often kick whenever a session ends. That is no news if the player or the server was going anyway. */
	public tellKick(kick: KickNote, closedAt = math.huge): void {
		const { player, message, at } = kick;
		this.stampKicks();
		if (at < (this.leftAt.get(player) ?? closedAt))
			this.tell(`the game kicks ${player.Name}: ${message}`, this.kicks.get(kick));
	}

	/** Something happens, now if nothing else is said. */
	public tell(text: string, moment = this.stamp()): Line {
		const line = { ...moment, text };
		this.told.push(line);
		return line;
	}

	/** One line for each thing that happened, by time. `others`: what was not told as it happened. */
	public lines(others: ReadonlyArray<Line> = []): ReadonlyArray<string> {
		const lines = [...this.told, ...others, ...this.storedLines()];
		lines.sort((a, b) => a.at < b.at || (a.at === b.at && a.order < b.order));
		return lines.map(({ at, text }) => `${string.format("%7.2f s", at)}  ${text}`);
	}

	/** Servers only list their kicks, so each gets its place before whatever happens next. */
	private stampKicks(): void {
		for (const { kicks } of this.world.servers) {
			for (const kick of kicks)
				if (!this.kicks.has(kick)) this.kicks.set(kick, { at: kick.at, order: ++this.order });
		}
	}

	/** The writes that changed the game's data: a lock or a heartbeat is nobody's concern here. */
	private storedLines(): ReadonlyArray<Line> {
		const data = new Map<string, unknown>();
		const lines = new Array<Line>();
		for (const { at, order, place, version } of this.stored) {
			const { value } = version.packed;
			// Such a record holds only a lock or messages so far.
			if (isRecord(value) && value.Data === undefined) continue;
			const after = dataIn(value);
			const changes = changesOf(data.get(place), after);
			data.set(place, after);
			const writer = version.writer !== undefined ? `server ${version.writer}` : "somebody";
			if (changes !== undefined) lines.push({ at, order, text: `    ${writer} stores ${place}: ${changes}` });
		}
		return lines;
	}
}
