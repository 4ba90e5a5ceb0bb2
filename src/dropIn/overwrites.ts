import { gameLine, Platform, sameData, stepTo, Subject, warnOnce } from "../frontEnd/entry";
import { hasOldItems, isNearer } from "./likeness";

type Table = ReadonlyMap<defined, unknown>;

/** So many values of earlier changes stay watched beside those of the last one. */
const MOST_EARLIER = 200;

export const COMMIT_CURE = "Have the function change that copy too, or keep the field in Data alone";

/** A function of the game whose change Baton confirms. */
export interface Author {
	/** As in `"take" of "deposit"`. */
	readonly what: string;
	readonly by: Callback;
	readonly cure: string;
}

/** A value that such a function has changed. Lists count as one value. */
interface Difference {
	readonly keys: ReadonlyArray<defined>;
	readonly before: unknown;
	readonly after: unknown;
}

interface Watched extends Difference {
	readonly author: Author;
	/** The value at the last look. */
	readonly seen: unknown;
	/** Whether listeners of `OnSave` have left it alone. If they copy it, that copy has the change, and the rest is play. */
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
 * Warns if a game that keeps its state outside `Data` overwrites what a trade or an escrow has changed there. Play can undo a
 * change too, so it warns only if the next `OnSave` undoes it, or if the code for a leave puts back exactly the old value.
 * It compares snapshots of `Data`. Nothing here yields.
 */
export class Overwrites {
	private watched: ReadonlyArray<Watched> = [];
	/** Whether listeners have run since the last look. */
	private isFilled = false;
	/** Whether its player has left or its end has begun since the last change of a function, so that no other change is play. */
	private hasLeft = false;

	public constructor(
		private readonly platform: Platform,
		private readonly name: Subject,
	) {}

	public isWatching(): boolean {
		return !this.watched.isEmpty();
	}

	/** A function has changed the data. */
	public note(author: Author, before: object, after: object): void {
		const kept = this.watched.mapFiltered((each) => {
			const seen = valueAt(after, each.keys);
			return sameData(seen, each.before) ? undefined : { ...each, seen };
		});
		const added = differences(before, after).map((each) => ({ ...each, author, seen: each.after }));
		this.watched = [...added, ...kept.filter((_, index) => index < MOST_EARLIER)];
		this.hasLeft = false;
	}

	/** Listeners of `OnSave` are about to run, or the game's code for a leave or the session's end. */
	public expect(writer: "save" | "end"): void {
		if (writer === "save") this.isFilled = true;
		else this.hasLeft = true;
	}

	/** Call the result when Baton has put the tables back as they are now. */
	public checkpoint(): () => void {
		const { watched } = this;
		return () => (this.watched = watched);
	}

	/** Stops watching each value that is back, or that a listener or the code for a leave has written. */
	public look(snapshot: object): void {
		const { isFilled, hasLeft } = this;
		this.isFilled = false;
		this.watched = this.watched.mapFiltered((each) => {
			const { before, after, seen } = each;
			const now = valueAt(snapshot, each.keys);
			if (sameData(now, seen)) return isFilled ? { ...each, isSaved: true } : each;
			const isBack = sameData(now, before);
			if (!isFilled && !hasLeft) return isBack ? undefined : { ...each, seen: now };
			// A save follows each commit at once, so play has had no time to move the listener's copy far.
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

	/** The function of a trade has changed nothing, and a moment later the data are `after`. */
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
