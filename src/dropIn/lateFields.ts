import { sameData, stepTo } from "../frontEnd/entry";
import { Library } from "./library";

type Fields = ReadonlyMap<string, unknown>;

/** Which values have changed during play: `true` for all of one, else those of its fields. */
type Played = true | Map<string, Played>;

/** A table with more changing keys than this is a map whose keys the game makes. It counts as one value. */
const MOST_FIELDS = 100;
/** So many late fields of one table are named. Beyond that, the table is. */
const MOST_NAMED = 3;
const MOST_WARNINGS = 20;
/** A session that outlives a leave by more scans than this has not ended for it. */
const LEAVE_SCANS = 2;

const hasFields = (value: unknown): value is Fields => typeIs(value, "table") && typeIs(next(value)[0], "string");

/** What a game leaves behind when it takes a value out of `Data`, as it does at the join. */
function isEmptied(value: unknown): boolean {
	if (typeIs(value, "table")) return next(value)[0] === undefined;
	return value === undefined || value === false || value === 0 || value === "";
}

/** `played` with what differs between two snapshots of a value. */
function withChanges(played: Played | undefined, before: unknown, after: unknown): Played | undefined {
	if (played === true || before === after || isEmptied(after)) return played;
	if (!hasFields(after)) return true;
	const fields = played ?? new Map<string, Played>();
	const earlier = hasFields(before) ? before : undefined;
	for (const [name, value] of after) {
		const inner = withChanges(fields.get(name), earlier?.get(name), value);
		if (inner !== undefined) fields.set(name, inner);
	}
	return fields.size() > MOST_FIELDS ? true : fields;
}

/** The paths of the values that differ between two snapshots, and have never changed during play. */
function latePaths(played: Played | undefined, before: unknown, after: unknown, path: string): Array<string> {
	if (played === true || isEmptied(after) || sameData(before, after)) return [];
	if (!hasFields(after) || (played === undefined && !hasFields(before))) return [path];
	const paths = new Array<string>();
	const earlier = hasFields(before) ? before : undefined;
	for (const [name, value] of after)
		for (const each of latePaths(played?.get(name), earlier?.get(name), value, path + stepTo(name)))
			paths.push(each);
	return paths.size() > MOST_NAMED && played === undefined ? [path] : paths;
}

/**
 * Finds the fields that a game fills only when a session ends. It keeps their state outside `Data` until then, so a crash
 * stores the price of a house without the house. Nothing here yields.
 */
export class LateFields {
	private played: Played = new Map();
	/** The paths that have changed once at a doubtful end. */
	private readonly suspects = new Set<string>();
	private warnings = 0;

	public constructor(
		private readonly library: Library,
		private readonly store: string,
	) {}

	/** Two snapshots of `Data` differ by play alone. */
	public notePlay(before: object, after: object): void {
		this.played = withChanges(this.played, before, after)!;
	}

	/**
	 * The same for what the game does at a session's end. With `isDoubtful` the player's last actions may be in between, too.
	 * The first change of a field seldom comes in those seconds twice, and a play test has only one session.
	 */
	public noteEnd(before: object, after: object, isDoubtful: boolean): void {
		const { library, store, suspects } = this;
		for (const path of latePaths(this.played, before, after, "").sort()) {
			if (this.warnings >= MOST_WARNINGS) return;
			if (isDoubtful && !library.platform.isStudio && !suspects.has(path)) {
				if (suspects.size() < MOST_FIELDS) suspects.add(path);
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

/** Tells {@link LateFields} which of one session's changes are the join's, which are play, and which are the end's. */
export class SessionChanges {
	private isJoining = true;
	/** Scans since the end seemed to begin; undefined before that. */
	private scansSinceLeave?: number;

	/** `seen`: the snapshot of the load. */
	public constructor(
		private readonly fields: LateFields,
		private seen: object,
	) {}

	public isLeaving(): boolean {
		return this.scansSinceLeave !== undefined;
	}

	/** A scan of the active session. */
	public scanned(snapshot: object): void {
		// The game's handler of a leave may yield. But the session may also go on without that player.
		if (this.scansSinceLeave !== undefined && ++this.scansSinceLeave <= LEAVE_SCANS) return;
		this.scansSinceLeave = undefined;
		if (!this.isJoining) this.fields.notePlay(this.seen, snapshot);
		this.isJoining = false;
		this.seen = snapshot;
	}

	/** The end begins. `isDoubtful`: the game may have prepared for it already. */
	public leaving(snapshot: object, isDoubtful: boolean): void {
		if (isDoubtful && !this.isJoining) this.ended(snapshot, true);
		this.scanned(snapshot);
		this.scansSinceLeave = 0;
	}

	/** A scan after the end. */
	public ended(snapshot: object, isDoubtful: boolean): void {
		this.fields.noteEnd(this.seen, snapshot, isDoubtful);
		this.seen = snapshot;
	}
}
