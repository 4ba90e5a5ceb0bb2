import { StoredVersion } from "../cloud/datastore/key-history";
import { KickNote } from "../cloud/players";
import { World } from "../cloud/world";
import { isKept } from "./kept";
import { changesOf, dataIn, isRecord } from "./stored";

interface StoredLine {
	readonly at: number;
	readonly place: string;
	readonly version: StoredVersion;
}

/** Something that happened. */
export interface Line {
	readonly at: number;
	text: string;
}

/** What happened in a game, in the words of its reader. */
export class Story {
	/** Who comes and goes in the end is of no interest. */
	public isCalm = false;
	private readonly told = new Array<Line>();
	/** When each Player began to leave by itself. */
	private readonly leftAt = new Map<Player, number>();
	private readonly stored = new Array<StoredLine>();

	public constructor(private readonly world: World) {}

	public tellStored(store: string, key: string, version: StoredVersion): void {
		if (!isKept(store, key)) this.stored.push({ at: this.world.now(), place: `${store}/${key}`, version });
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
	public tellKick({ player, message, at }: KickNote, closedAt = math.huge): void {
		if (at < (this.leftAt.get(player) ?? closedAt)) this.tell(`the game kicks ${player.Name}: ${message}`, at);
	}

	/** Something happens, now if nothing else is said. */
	public tell(text: string, at = this.world.now()): Line {
		const line = { at, text };
		this.told.push(line);
		return line;
	}

	/** One line for each thing that happened, by time. `others`: what was not told as it happened. */
	public lines(others: ReadonlyArray<Line> = []): ReadonlyArray<string> {
		const lines = [...this.told, ...others, ...this.storedLines()].map((line, order) => ({ ...line, order }));
		lines.sort((a, b) => a.at < b.at || (a.at === b.at && a.order < b.order));
		return lines.map(({ at, text }) => `${string.format("%7.2f s", at)}  ${text}`);
	}

	/** The writes that changed the game's data: a lock or a heartbeat is nobody's concern here. */
	private storedLines(): ReadonlyArray<Line> {
		const data = new Map<string, unknown>();
		const lines = new Array<Line>();
		for (const { at, place, version } of this.stored) {
			const { value } = version.packed;
			// Such a record holds only a lock or messages so far.
			if (isRecord(value) && value.Data === undefined) continue;
			const after = dataIn(value);
			const changes = changesOf(data.get(place), after);
			data.set(place, after);
			const writer = version.writer !== undefined ? `server ${version.writer}` : "somebody";
			if (changes !== undefined) lines.push({ at, text: `    ${writer} stores ${place}: ${changes}` });
		}
		return lines;
	}
}
