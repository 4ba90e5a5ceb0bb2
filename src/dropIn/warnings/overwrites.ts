import { gameLine, pathSegment, Platform, sameData, Subject, warnOnce } from "../core";
import { hasOldItems, isNearer } from "./undoneChanges";

type Table = ReadonlyMap<defined, unknown>;

/** The most values from earlier trades and escrows to keep checking, in addition to those from the latest one. */
const MAX_EARLIER = 200;

export const COMMIT_CURE = "Make the function change that copy too, or keep the field only in Data";

/** A trade or escrow function of the game, whose changes must not be overwritten. */
export interface ChangeAuthor {
	/** A description for warnings, such as `"take" of "deposit"`. */
	readonly what: string;
	readonly by: Callback;
	readonly cure: string;
}

/** A value that a trade or escrow function has changed. An array counts as one value. */
interface Difference {
	readonly keys: ReadonlyArray<defined>;
	readonly before: unknown;
	readonly after: unknown;
}

interface Watched extends Difference, Omit<ChangeAuthor, "by"> {
	/** The function's script and line. The function itself would keep every profile that it captures in memory. */
	readonly place: string;
	/** The value at `keys` in the most recent snapshot of `Data`. */
	readonly seen: unknown;
	/**
	 * True if `OnSave` listeners have run once without changing this value. Any copy that the game keeps outside `Data`
	 * must then have the change too, so later runs of the listeners cause no warning.
	 */
	readonly isSaved?: boolean;
}

const hasFields = (value: unknown): value is Table => typeIs(value, "table") && !typeIs(next(value)[0], "number");

function addDifferences(found: Array<Difference>, keys: ReadonlyArray<defined>, before: unknown, after: unknown): void {
	if (sameData(before, after)) return;
	if (!hasFields(before) || !hasFields(after)) {
		found.push({ keys, before, after });
		return;
	}
	const names = new Array<string>();
	for (const [name, value] of before) if (value !== after.get(name)) names.push(name as string);
	for (const [name] of after) if (!before.has(name)) names.push(name as string);
	for (const name of names.sort()) addDifferences(found, [...keys, name], before.get(name), after.get(name));
}

function differences(before: object, after: object): ReadonlyArray<Difference> {
	const found = new Array<Difference>();
	addDifferences(found, [], before, after);
	return found;
}

function valueAt(root: unknown, keys: ReadonlyArray<defined>): unknown {
	let value = root;
	for (const key of keys) value = typeIs(value, "table") ? rawget(value, key) : undefined;
	return value;
}

/**
 * Warns if a game overwrites a trade's or escrow's change to `Data` from its own outdated copy of that data. A player's
 * actions can undo a change too, so it warns only if the next `OnSave` undoes it, or if exactly the old value returns
 * when the player leaves. It only compares snapshots, and never changes data. No method yields.
 */
export class Overwrites {
	private watched: ReadonlyArray<Watched> = [];
	/** True if `OnSave` listeners have run since the last {@link check}, so that new changes are attributed to them. */
	private isFilled = false;
	/**
	 * True if the player has left or the session has begun to end since the last {@link note}. Later changes to `Data`
	 * are then attributed to the game's leave handlers, and not to the player's actions.
	 */
	private hasLeft = false;

	public constructor(
		private readonly platform: Platform,
		private readonly name: Subject,
	) {}

	public isWatching(): boolean {
		return !this.watched.isEmpty();
	}

	/** Remembers the values that a function has changed between two snapshots, so that {@link check} can follow them. */
	public note({ what, by, cure }: ChangeAuthor, before: object, after: object): void {
		const kept = this.watched.mapFiltered((each) => {
			const seen = valueAt(after, each.keys);
			return sameData(seen, each.before) ? undefined : { ...each, seen };
		});
		const place = gameLine(by);
		const added = differences(before, after).map((each) => ({ ...each, what, cure, place, seen: each.after }));
		this.watched = [...added, ...kept.filter((_, index) => index < MAX_EARLIER)];
		this.hasLeft = false;
	}

	/**
	 * Call this right before the game's `OnSave` listeners (`save`) or leave handlers (`end`) run, so that
	 * {@link check} attributes the following changes to them.
	 */
	public expect(writer: "save" | "end"): void {
		if (writer === "save") this.isFilled = true;
		else this.hasLeft = true;
	}

	/**
	 * Returns a function that resets `watched` to its current state. Call that if the game's tables are rolled back.
	 */
	public checkpoint(): () => void {
		const { watched } = this;
		return () => (this.watched = watched);
	}

	/**
	 * Warns if `snapshot` shows that an `OnSave` listener or leave handler has undone a change in `watched`. Forgets a
	 * value once such a function has changed it, or once it is back to its old state.
	 */
	public check(snapshot: object): void {
		const { isFilled, hasLeft } = this;
		this.isFilled = false;
		this.watched = this.watched.mapFiltered((each) => {
			const { before, after, seen } = each;
			const now = valueAt(snapshot, each.keys);
			if (sameData(now, seen)) return isFilled ? { ...each, isSaved: true } : each;
			const isBack = sameData(now, before);
			if (!isFilled && !hasLeft) return isBack ? undefined : { ...each, seen: now };
			// The first `OnSave` runs right after the trade, so a value that only resembles its old state counts as
			// overwritten. At the session's end, it must equal its old state.
			const isUndone = isFilled
				? !each.isSaved &&
					(isBack || (seen === after && isNearer(now, before, after)) || hasOldItems(now, before, after))
				: isBack;
			if (isUndone) this.report(each);
		});
	}

	private report(undone: Watched): void {
		const { what, cure, place } = undone;
		const path = this.pathOf(undone);
		warnOnce(
			this.platform,
			"commit_overwritten",
			`Baton: ${what} at ${place} changed ${path}, but an OnSave listener or the game's own copy of Data has undone ` +
				`that, so a payment or goods are lost. ${cure}`,
			this.name,
			`overwritten ${place}`,
		);
	}

	/**
	 * Warns if `Data` differs between two snapshots. Call it shortly after a trade whose function changed nothing,
	 * since a change that the game applies later is not part of the trade.
	 */
	public noteLate({ what, by }: ChangeAuthor, before: object, after: object): void {
		const [first] = differences(before, after);
		if (first === undefined) return;
		const place = gameLine(by);
		warnOnce(
			this.platform,
			"change_after_trade",
			`Baton: ${what} at ${place} changed nothing, and ${this.pathOf(first)} ` +
				"changed right afterwards. That change is not part of the trade, so a " +
				"crash can undo it. Change Data in the function itself",
			this.name,
			`late ${place}`,
		);
	}

	private pathOf({ keys }: Difference): string {
		return `Data${keys.map((key) => pathSegment(key)).join("")} of "${this.name.key}"`;
	}
}
