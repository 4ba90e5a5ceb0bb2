import { gameLine, Platform, sameData, stepTo, Subject, warnOnce } from "../frontEnd";
import { hasOldItems, isNearer } from "./likeness";

type Table = ReadonlyMap<defined, unknown>;

/** The most values from earlier changes that stay watched, in addition to those from the latest one. */
const MAX_EARLIER = 200;

export const COMMIT_CURE = "Have the function change that copy too, or keep the field in Data alone";

/** A trade or escrow function of the game, whose changes must not be overwritten. */
export interface Author {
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

interface Watched extends Difference {
	readonly author: Author;
	/** The watched value in the most recent snapshot of `Data`. */
	readonly seen: unknown;
	/**
	 * True if `OnSave` listeners have run without undoing the change, so the game's own copy of this value must have it
	 * too.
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
 * Warns if a game that keeps a copy of its state outside `Data` overwrites a change by a trade or escrow. Normal play
 * can undo a change too, so it warns only if the next `OnSave` undoes it, or the leave handler restores exactly the old
 * value. It only compares snapshots, and never changes data. No method yields.
 */
export class Overwrites {
	private watched: ReadonlyArray<Watched> = [];
	/** True if `OnSave` listeners have run since the last check. */
	private isFilled = false;
	/**
	 * True if the player has left or the session has begun to end since the last watched change. Later changes are then
	 * not play.
	 */
	private hasLeft = false;

	public constructor(
		private readonly platform: Platform,
		private readonly name: Subject,
	) {}

	public isWatching(): boolean {
		return !this.watched.isEmpty();
	}

	/** Starts watching the values that `author` has changed between two snapshots. */
	public note(author: Author, before: object, after: object): void {
		const kept = this.watched.mapFiltered((each) => {
			const seen = valueAt(after, each.keys);
			return sameData(seen, each.before) ? undefined : { ...each, seen };
		});
		const added = differences(before, after).map((each) => ({ ...each, author, seen: each.after }));
		this.watched = [...added, ...kept.filter((_, index) => index < MAX_EARLIER)];
		this.hasLeft = false;
	}

	/**
	 * Call this right before the game's `OnSave` or leave handlers run, so that the next check attributes changes to
	 * them.
	 */
	public expect(writer: "save" | "end"): void {
		if (writer === "save") this.isFilled = true;
		else this.hasLeft = true;
	}

	/** Returns a function that restores the current watches. Call it when the game's tables are rolled back. */
	public checkpoint(): () => void {
		const { watched } = this;
		return () => (this.watched = watched);
	}

	/**
	 * Compares a new snapshot with the watched values, and warns of overwrites. Stops watching values that were
	 * reverted or rewritten.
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
			// `OnSave` runs right after the trade, so a value that is closer to its old state than its new one was
			// overwritten.
			const isUndone = isFilled
				? !each.isSaved &&
					(isBack || (seen === after && isNearer(now, before, after)) || hasOldItems(now, before, after))
				: isBack;
			if (isUndone) this.report(each);
		});
	}

	private report(undone: Watched): void {
		const { what, by, cure } = undone.author;
		const [place, path] = [gameLine(by), this.pathOf(undone)];
		warnOnce(
			this.platform,
			"commit_overwritten",
			`Baton: ${what} at ${place} changed ${path}, but an OnSave listener or the game's own copy of Data has undone ` +
				`that, so a payment or goods are lost. ${cure}`,
			this.name,
			`overwritten ${place}`,
		);
	}

	/** Warns if `Data` changed right after a trade's function that itself changed nothing. */
	public noteLate({ what, by }: Author, before: object, after: object): void {
		const [first] = differences(before, after);
		if (first === undefined) return;
		const place = gameLine(by);
		warnOnce(
			this.platform,
			"change_after_trade",
			`Baton: ${what} at ${place} changed nothing, and ${this.pathOf(first)} has changed right after it. That is no part ` +
				`of the trade, so a crash can undo it. Change Data in the function itself`,
			this.name,
			`late ${place}`,
		);
	}

	private pathOf({ keys }: Difference): string {
		return `Data${keys.map((key) => stepTo(key)).join("")} of "${this.name.key}"`;
	}
}
