import { Moment } from "../api/host";
import { StoredVersion } from "../cloud/datastore/key-history";
import { KickNote } from "../cloud/players";
import { World } from "../cloud/world";
import { isInternal, isOfCommit } from "./internalNames";
import { changesOf, dataIn, isRecordWithoutData } from "./stored";

interface StoredLine extends Moment {
	readonly place: string;
	readonly version: StoredVersion;
}

export interface Line extends Moment {
	text: string;
}

/** Returns when a remote event was sent, which `BootOptions.stamp` stored beside its arguments. */
export function momentOf(event: object): Moment {
	return (event as { readonly moment: Moment }).moment;
}

/** The readable log of one game, which is printed if a rule breaks. */
export class Story {
	/** True once the faults have ended. Joins and leaves are no longer logged then. */
	public isCalm = false;
	private readonly told = new Array<Line>();
	/** When each Player began to leave voluntarily. */
	private readonly leftAt = new Map<Player, number>();
	private readonly stored = new Array<StoredLine>();
	private readonly kicks = new Map<KickNote, Moment>();
	/** When a trade's journal or a transaction's marker was last written. */
	private committedAt = -math.huge;
	private order = 0;

	public constructor(private readonly world: World) {}

	/** Returns the current time and the next sequence number. */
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
		if (!isInternal(store, key)) this.stored.push({ ...this.stamp(), place: `${store}/${key}`, version });
		else if (isOfCommit(store, key)) this.committedAt = this.world.now();
	}

	/** Returns every version that servers have written under one of the game's keys, oldest first. */
	public versionsOf(store: string, key: string): ReadonlyArray<StoredVersion> {
		return this.stored.mapFiltered(({ place, version }) => (place === `${store}/${key}` ? version : undefined));
	}

	/** Returns true if a server that `isMeant` selects has written one of the game's keys. */
	public hasStored(isMeant: (server: string | undefined) => boolean): boolean {
		return this.stored.some(({ version }) => isMeant(version.writer));
	}

	/** Returns true if a write at or after `at` has changed the game's data, or may have decided a commit. */
	public hasStoredSince(at: number): boolean {
		return this.committedAt >= at || this.storedLines().some((line) => line.at >= at);
	}

	/** Logs a join, a leave or a server's end, unless `isCalm`. */
	public tellWay(text: string): void {
		if (!this.isCalm) this.tell(text);
	}

	public tellLeaving(player: Player, server: string): void {
		this.leftAt.set(player, this.world.now());
		this.tellWay(`${player.Name} leaves server ${server}`);
	}

	/** Logs a kick, unless the player or server was already leaving. Many games kick whenever a session ends. */
	public tellKick(kick: KickNote, closedAt = math.huge): void {
		const { player, message, at } = kick;
		this.stampKicks();
		if (at < (this.leftAt.get(player) ?? closedAt))
			this.tell(`the game kicks ${player.Name}: ${message}`, this.kicks.get(kick));
	}

	public tell(text: string, moment = this.stamp()): Line {
		const line = { ...moment, text };
		this.told.push(line);
		return line;
	}

	/** Returns the formatted log in time order, merged with `others`. */
	public lines(others: ReadonlyArray<Line> = []): ReadonlyArray<string> {
		const lines = [...this.told, ...others, ...this.storedLines()];
		lines.sort((a, b) => a.at < b.at || (a.at === b.at && a.order < b.order));
		return lines.map(({ at, text }) => `${string.format("%7.2f s", at)}  ${text}`);
	}

	/** Gives new kicks their sequence numbers before the next event. Servers only list kicks, and have no callback. */
	private stampKicks(): void {
		for (const { kicks } of this.world.servers) {
			for (const kick of kicks)
				if (!this.kicks.has(kick)) this.kicks.set(kick, { at: kick.at, order: ++this.order });
		}
	}

	/** Returns lines for the writes that changed the game's data, ignoring locks and other metadata. */
	private storedLines(): ReadonlyArray<Line> {
		const data = new Map<string, unknown>();
		const lines = new Array<Line>();
		for (const { at, order, place, version } of this.stored) {
			const { value } = version.packed;
			if (isRecordWithoutData(value)) continue;
			const after = dataIn(value);
			const changes = changesOf(data.get(place), after);
			data.set(place, after);
			const writer = version.writer !== undefined ? `server ${version.writer}` : "somebody";
			if (changes !== undefined) lines.push({ at, order, text: `    ${writer} stores ${place}: ${changes}` });
		}
		return lines;
	}
}
