import { pathSegment, sameData } from "../core";
import { Library } from "../library";

type Fields = ReadonlyMap<string, unknown>;

/**
 * The parts of `Data` that have changed in the middle of any session of a store, rather than at its start or end:
 * `true` for a whole value, or a map for some of its fields.
 */
type Played = true | Map<string, Played>;

/** A table with more changing keys than this is treated as a dictionary, and counts as one value. */
const MAX_FIELDS = 100;
/** A warning names up to this many fields of one table. With more, it names the table. */
const MAX_NAMED = 3;
const MAX_WARNINGS = 20;
/** If a session is still active this many scans after its player left, its changes count as mid-session again. */
const LEAVE_SCANS = 2;

const hasFields = (value: unknown): value is Fields => typeIs(value, "table") && typeIs(next(value)[0], "string");

/**
 * Returns true for nil, false, 0, "" and an empty table. Games leave those behind when they move a value out of `Data`.
 */
function isEmptied(value: unknown): boolean {
	if (typeIs(value, "table")) return next(value)[0] === undefined;
	return value === undefined || value === false || value === 0 || value === "";
}

/** Records in `played` which values differ between two snapshots of `Data`. */
function withChanges(played: Played | undefined, before: unknown, after: unknown): Played | undefined {
	if (played === true || before === after || isEmptied(after)) return played;
	if (!hasFields(after)) return true;
	const fields = played ?? new Map<string, Played>();
	const earlier = hasFields(before) ? before : undefined;
	for (const [name, value] of after) {
		const inner = withChanges(fields.get(name), earlier?.get(name), value);
		if (inner !== undefined) fields.set(name, inner);
	}
	return fields.size() > MAX_FIELDS ? true : fields;
}

/** Returns the paths that differ between two snapshots, except emptied values and those that `played` lists. */
function latePaths(played: Played | undefined, before: unknown, after: unknown, path: string): Array<string> {
	if (played === true || isEmptied(after) || sameData(before, after)) return [];
	if (!hasFields(after) || (played === undefined && !hasFields(before))) return [path];
	const paths = new Array<string>();
	const earlier = hasFields(before) ? before : undefined;
	for (const [name, value] of after)
		for (const each of latePaths(played?.get(name), earlier?.get(name), value, path + pathSegment(name)))
			paths.push(each);
	return paths.size() > MAX_NAMED && played === undefined ? [path] : paths;
}

/**
 * Warns about fields that a game writes to `Data` only when a session ends. The log does not have them, so after a
 * crash a player could have paid for a house but not own it. It only warns, and never changes data. No method yields.
 */
export class LateFields {
	private played: Played = new Map();
	/**
	 * The paths that have changed at the end of one session, possibly through the player's last actions. They cause a
	 * warning only if that happens again.
	 */
	private readonly suspects = new Set<string>();
	private warnings = 0;

	public constructor(
		private readonly library: Library,
		private readonly store: string,
	) {}

	/** Records the changes between two snapshots of `Data` from the middle of a session. */
	public notePlay(before: object, after: object): void {
		this.played = withChanges(this.played, before, after)!;
	}

	/**
	 * Warns about fields that changed at a session's end, but never in the middle of one. `isDoubtful` means that the
	 * changes may include the player's last actions, so a field must be found twice to cause a warning. Studio warns at
	 * once, since a play test has only one session.
	 */
	public noteEnd(before: object, after: object, isDoubtful: boolean): void {
		const { library, store, suspects } = this;
		for (const path of latePaths(this.played, before, after, "").sort()) {
			if (this.warnings >= MAX_WARNINGS) return;
			if (isDoubtful && !library.platform.isStudio && !suspects.has(path)) {
				if (suspects.size() < MAX_FIELDS) suspects.add(path);
				continue;
			}
			const isNew = library.warnOnce(
				"late_field",
				`Baton: Data${tostring(path)} in store "${store}" changes only when a session ` +
					"ends, so a crash recovers the other fields without it. If it must match them, " +
					"keep it up to date in Data, or call " +
					`${library.name}.SetConstant("SCAN_BETWEEN_SAVES", 0). Otherwise, as with play ` +
					"time, ignore this",
				{ store },
			);
			if (isNew) this.warnings += 1;
		}
	}
}

/**
 * Sorts one session's changes to `Data` by when they happen. It ignores those up to the first scan, and reports the
 * others to {@link LateFields} as made in the middle of the session or at its end.
 */
export class SessionChanges {
	private isJoining = true;
	/** The number of scans since {@link leaving} was called. Undefined if the session does not seem to be ending. */
	private scansSinceLeave?: number;

	/** @param seen The snapshot of the loaded data. */
	public constructor(
		private readonly fields: LateFields,
		private seen: object,
	) {}

	public isLeaving(): boolean {
		return this.scansSinceLeave !== undefined;
	}

	/** Call this with the snapshot of `Data` after each scan of an active session. */
	public scanned(snapshot: object): void {
		// After the player has left, ignore a few scans, since the game's leave handler may yield before it ends the
		// session. After that, assume that the session continues without the player.
		if (this.scansSinceLeave !== undefined && ++this.scansSinceLeave <= LEAVE_SCANS) return;
		this.scansSinceLeave = undefined;
		if (!this.isJoining) this.fields.notePlay(this.seen, snapshot);
		this.isJoining = false;
		this.seen = snapshot;
	}

	/**
	 * Call this when the player leaves or the session begins to end. `isDoubtful` means that `snapshot` may already
	 * have fields that the game writes only at the end.
	 */
	public leaving(snapshot: object, isDoubtful: boolean): void {
		if (isDoubtful && !this.isJoining) this.ended(snapshot, true);
		this.scanned(snapshot);
		this.scansSinceLeave = 0;
	}

	/**
	 * Call this with the snapshot of `Data` after each scan of an ended session, to check for fields that were written
	 * only at the end.
	 */
	public ended(snapshot: object, isDoubtful: boolean): void {
		this.fields.noteEnd(this.seen, snapshot, isDoubtful);
		this.seen = snapshot;
	}
}
