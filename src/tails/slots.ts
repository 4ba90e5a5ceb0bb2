import { Platform } from "../platform/platform";
import { StoredTail } from "../record/tail";
import { ServerTails, TailKey } from "./generation";

/** JSON bytes of a generation without tails, and around each driver's name. */
const ENVELOPE_BYTES = 40;
const DRIVER_BYTES = 6;
/** So many players give an entry its largest room, so those who have left are counted no further. */
const CROWD = 50;

/** A session, as its server's tails see it. Nothing here yields. */
export interface TailSource {
	/** Does the long part of `collect` beforehand, for the data of now. It changes nothing that is stored. */
	readonly prepare: () => void;
	/** The current tail, for the next generation; undefined if the record has everything. */
	readonly collect: () => StoredTail | undefined;
	/** A generation with what was collected last has been answered. */
	readonly confirm: () => void;
	/** The player who brings quota for this profile, also after leaving. */
	readonly player: () => Player | undefined;
	/** Whether a save could start now: no write is under way, and no trade has the profile. */
	readonly canSave: () => boolean;
	/** Starts a save that nobody waits for. */
	readonly save: () => void;
	/** About how many bytes a save writes. */
	readonly recordBytes: () => number;
}

/** A tail, and what it takes as JSON with its key. */
interface SizedTail {
	readonly tail: StoredTail;
	readonly bytes: number;
}

/** One session's place in the generations of its server. Only this folder changes it. */
export class TailSlot implements TailKey {
	/** Whether the tail may have changed since it was collected. */
	public isStale = false;
	/** Counts the changes of the data, and says how many of them were collected and confirmed. */
	public version = 0;
	public collectedVersion = 0;
	public confirmedVersion = 0;
	/** The tail as collected last, and as the last answered generation has it. */
	public collected?: SizedTail;
	public confirmed?: SizedTail;
	/** The marked tail that notes carry, and whether it is current and the entry is known to have it. */
	public mark?: SizedTail;
	public isMarkStored = false;
	/** Whether it is among the slots that generations are made of. */
	public isListed = false;
	/** When the budget last started saves of it, on the platform's clock. */
	public savedAt?: ReadonlyArray<number>;

	public constructor(
		public readonly driver: string,
		public readonly key: string,
		public readonly source: TailSource,
	) {}

	/** Whether the data have changed since the last answered generation. */
	public isAhead(): boolean {
		return this.version !== this.confirmedVersion;
	}
}

/** The tails of one write. */
export interface Batch {
	readonly T: ServerTails;
	readonly bytes: number;
}

/** The tails of all sessions of a server, in memory. Nothing here yields, unless it says so. */
export class TailSlots {
	/** The slots that have a tail, or may get one. */
	public listed = new Array<TailSlot>();
	/** Whether the collected tails differ from the last answered generation. */
	public isChanged = false;
	private stale = new Array<TailSlot>();
	private unconfirmed = new Set<TailSlot>();
	/** The slots whose tail was ever marked. */
	private readonly marked = new Set<TailSlot>();
	/** How many slots are ahead of the last answered generation. */
	private ahead = 0;

	/** Stands between tails in a text of many. Its first character is rare in data, so that it is found quickly. */
	private readonly separator: string;

	public constructor(private readonly platform: Pick<Platform, "http" | "players">) {
		this.separator = `~${platform.http.GenerateGUID(false)}`;
	}

	/** A session's tail may have changed. `hasNewData`: not only what the tail says of the record. */
	public touch(slot: TailSlot, hasNewData: boolean): void {
		if (hasNewData) {
			if (slot.version === slot.confirmedVersion) this.ahead += 1;
			slot.version += 1;
		}
		if (slot.isStale) return;
		slot.isStale = true;
		this.stale.push(slot);
		if (!slot.isListed) this.listed.push(slot);
		slot.isListed = true;
	}

	/** Forgets an ended session at once, since an outage can stop the rounds. */
	public remove(slot: TailSlot): void {
		if (slot.isAhead()) this.ahead -= 1;
		if (slot.collected !== undefined || slot.confirmed !== undefined) this.isChanged = true;
		if (slot.isStale) this.stale.remove(this.stale.indexOf(slot));
		if (slot.isListed) this.listed.remove(this.listed.indexOf(slot));
		this.unconfirmed.delete(slot);
		this.marked.delete(slot);
	}

	/** Whether no profile but this one has changed since the last answered generation. */
	public isAlone(slot: TailSlot): boolean {
		return this.ahead === (slot.isAhead() ? 1 : 0);
	}

	/**
	 * Leaves {@link collect} only what changes meanwhile. Calls `pause` between sessions, which may yield, and stops if that
	 * returns false.
	 */
	public prepare(pause: () => boolean): void {
		for (const slot of table.clone(this.stale)) {
			if (slot.isStale && slot.isAhead()) slot.source.prepare();
			if (!pause()) return;
		}
	}

	/** Takes the tails of all changed sessions, as of this instant. If it throws, the next call takes them again. */
	public collect(): void {
		const { stale, separator } = this;
		if (stale.isEmpty()) return;
		const tails = new Map<TailSlot, StoredTail>();
		const parts = new Array<defined>();
		for (const slot of stale) {
			const tail = slot.source.collect();
			if (tail === undefined) continue;
			tails.set(slot, tail);
			parts.push(slot.key, tail, separator);
			if (tail.R === true) this.marked.add(slot);
		}
		// One call measures all: a call for each would take longer than everything else that is done for a tail.
		const text = parts.isEmpty() ? "" : this.platform.http.JSONEncode(parts);
		let from = 1;
		for (const slot of stale) {
			const tail = tails.get(slot);
			this.isChanged ||= tail !== undefined || slot.collected !== undefined;
			this.unconfirmed.add(slot);
			slot.isStale = false;
			slot.collectedVersion = slot.version;
			slot.collected = undefined;
			if (tail === undefined) continue;
			const [to] = text.find(separator, from, true);
			slot.collected = { tail, bytes: to! - from };
			from = to! + separator.size();
		}
		this.stale = [];
	}

	/** The generation of the collected tails has been answered. */
	public confirm(): void {
		if (this.unconfirmed.isEmpty()) return;
		let isShorter = false;
		for (const slot of this.unconfirmed) {
			if (slot.isAhead() && slot.collectedVersion === slot.version) this.ahead -= 1;
			slot.confirmedVersion = slot.collectedVersion;
			slot.confirmed = slot.collected;
			slot.isListed = slot.isStale || slot.collected !== undefined;
			if (slot.collected?.tail.R !== true) slot.mark = undefined;
			slot.isMarkStored &&= slot.mark !== undefined;
			isShorter ||= !slot.isListed;
			slot.source.confirm();
		}
		this.unconfirmed.clear();
		if (isShorter) this.listed = this.listed.filter(({ isListed }) => isListed);
	}

	/** The collected tails. */
	public generation(): Batch {
		return this.batchOf(({ collected }) => collected);
	}

	/** The marks. With `repeats`, also the last answered generation. */
	public note(repeats: boolean): Batch {
		return this.batchOf(({ mark, confirmed }) => mark ?? (repeats ? confirmed : undefined));
	}

	/** The size of such a note, if these slots had marks of so many bytes. */
	public noteBytes(repeats: boolean, marks: ReadonlyMap<TailSlot, number>): number {
		let bytes = 2 * ENVELOPE_BYTES;
		for (const slot of this.listed) bytes += marks.get(slot) ?? (repeats ? slot.confirmed?.bytes : undefined) ?? 0;
		return bytes;
	}

	/** From now on notes carry the marks as collected. Returns whether the entry lacks one of them. */
	public adoptMarks(): boolean {
		let isMissing = false;
		for (const slot of this.marked) {
			if (slot.collected !== slot.mark) slot.isMarkStored = false;
			// An adopted session's mark may be the only copy of its play, until a generation is answered (rule T4a.3).
			if (slot.collected?.tail.R !== true) continue;
			slot.mark = slot.collected;
			isMissing ||= !slot.isMarkStored;
		}
		return isMissing;
	}

	/** A write of the entry with all adopted marks has been answered. */
	public confirmMarks(): void {
		for (const slot of this.marked) slot.isMarkStored = slot.mark !== undefined && slot.mark === slot.collected;
	}

	/** How many players bring quota, 1 or more. Those who have left count until their release is answered. */
	public players(): number {
		const present = this.platform.players.GetPlayers();
		if (present.size() >= CROWD) return present.size();
		const players = new Set(present);
		for (const { source } of this.listed) {
			const player = source.player();
			if (player !== undefined && players.add(player).size() >= CROWD) break;
		}
		return math.max(1, players.size());
	}

	/** Returns the bytes of the tails that hold a whole migrated profile until its running save succeeds. */
	public migratingBytes(): number {
		let bytes = 0;
		for (const { collected, source } of this.listed) {
			if (collected?.tail.M !== undefined && !source.canSave()) bytes += collected.bytes;
		}
		return bytes;
	}

	/** Describes a generation of so many bytes and its largest tail, for a warning. */
	public describeSize(bytes: number): string {
		const bytesOf = ({ collected }: TailSlot): number => collected?.bytes ?? 0;
		const largest = this.listed.reduce((max, slot) => (bytesOf(slot) > bytesOf(max) ? slot : max));
		return `${bytes} bytes are unsaved, ${bytesOf(largest)} of them in "${largest.key}" of store "${largest.driver}"`;
	}

	private batchOf(pick: (slot: TailSlot) => SizedTail | undefined): Batch {
		const T = new Map<string, Map<string, StoredTail>>();
		let bytes = ENVELOPE_BYTES;
		for (const slot of this.listed) {
			const picked = pick(slot);
			if (picked === undefined) continue;
			let ofDriver = T.get(slot.driver);
			if (ofDriver === undefined) {
				ofDriver = new Map();
				T.set(slot.driver, ofDriver);
				bytes += slot.driver.size() + DRIVER_BYTES;
			}
			ofDriver.set(slot.key, picked.tail);
			bytes += picked.bytes;
		}
		return { T, bytes };
	}
}
