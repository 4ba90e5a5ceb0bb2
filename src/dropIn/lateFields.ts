import { sameData, stepTo } from "../frontEnd";
import { Library } from "./library";

type Fields = ReadonlyMap<string, unknown>;

/** The values that have changed during a session: `true` for a whole value, or a map for some of its fields. */
type Played = true | Map<string, Played>;

/** A table with more changing keys than this is treated as a dictionary, and counts as one value. */
const MAX_FIELDS = 100;
/** A warning names up to this many fields of one table. With more, it names the table. */
const MAX_NAMED = 3;
const MAX_WARNINGS = 20;
/** If a session is still active this many scans after its player left, its changes count as normal ones again. */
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

/** Returns the paths that differ between two snapshots but never changed during play (`played`). */
function latePaths(played: Played | undefined, before: unknown, after: unknown, path: string): Array<string> {
	if (played === true || isEmptied(after) || sameData(before, after)) return [];
	if (!hasFields(after) || (played === undefined && !hasFields(before))) return [path];
	const paths = new Array<string>();
	const earlier = hasFields(before) ? before : undefined;
	for (const [name, value] of after)
		for (const each of latePaths(played?.get(name), earlier?.get(name), value, path + stepTo(name)))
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
	 * Paths that changed only at one session's end, when that may have been ordinary play. A second occurrence causes a
	 * warning.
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
	 * Checks the changes that the game makes at a session's end. With `isDoubtful`, they may include the player's last
	 * actions, so a field must show up twice before it warns. Studio warns at once, since a play test has only one
	 * session.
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
				`Baton: Data${tostring(path)} in store "${store}" changes only when a session ends, so a crash keeps the other ` +
					`fields of that session without it. If they belong together, keep it up to date in Data, or call ` +
					`${library.name}.SetConstant("SCAN_BETWEEN_SAVES", 0). If not, as with play time, ignore this`,
				{ store },
			);
			if (isNew) this.warnings += 1;
		}
	}
}

/**
 * Separates one session's changes to `Data` into those at the join, during play and at the leave, so that
 * {@link LateFields} can find fields that change only at the leave.
 */
export class SessionChanges {
	private isJoining = true;
	/** The number of scans since the session seemed to be ending. Undefined before that. */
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
		// Wait a few scans, since the game's leave handler may yield. After that, assume the session continues without
		// the player.
		if (this.scansSinceLeave !== undefined && ++this.scansSinceLeave <= LEAVE_SCANS) return;
		this.scansSinceLeave = undefined;
		if (!this.isJoining) this.fields.notePlay(this.seen, snapshot);
		this.isJoining = false;
		this.seen = snapshot;
	}

	/**
	 * Call this when the session begins to end. `isDoubtful` means the game may already have written its final fields.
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
