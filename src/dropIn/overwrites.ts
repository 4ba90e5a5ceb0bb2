import { gameLine, sameData, stepTo, warnOnce } from "../frontEnd/entry";
import { Library } from "./library";

type Table = ReadonlyMap<defined, unknown>;

/** So many fields of each table are watched after a change, and so many values of earlier changes. */
const MOST_WATCHED = 20;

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
	/** The game's tables on the way to it. */
	readonly tables: ReadonlyArray<object>;
}

const hasFields = (value: unknown): value is Table => typeIs(value, "table") && !typeIs(next(value)[0], "number");

function firstOf<V extends defined>(all: ReadonlyArray<V>): ReadonlyArray<V> {
	return all.filter((_, index) => index < MOST_WATCHED);
}

function addDifferences(found: Array<Difference>, keys: ReadonlyArray<defined>, before: unknown, after: unknown): void {
	if (sameData(before, after)) return;
	if (!hasFields(before) || !hasFields(after)) {
		found.push({ keys, before, after });
		return;
	}
	const names = new Array<string>();
	for (const [name, value] of before) if (value !== after.get(name)) names.push(name as string);
	for (const [name] of after) if (!before.has(name)) names.push(name as string);
	for (const name of firstOf(names.sort())) addDifferences(found, [...keys, name], before.get(name), after.get(name));
}

function differences(before: object, after: object): ReadonlyArray<Difference> {
	const found = new Array<Difference>();
	addDifferences(found, [], before, after);
	return found;
}

/** The value at `keys`. `tables` gets each table on the way, and the value if it is one. */
function valueAt(root: unknown, keys: ReadonlyArray<defined>, tables = new Array<object>()): unknown {
	let value = root;
	for (const key of keys) {
		if (!typeIs(value, "table")) return undefined;
		tables.push(value);
		value = rawget(value, key);
	}
	if (typeIs(value, "table")) tables.push(value);
	return value;
}

function tablesAt(data: unknown, keys: ReadonlyArray<defined>): ReadonlyArray<object> {
	const tables = new Array<object>();
	valueAt(data, keys, tables);
	return tables;
}

/** A number of the game's own copy may have moved on a little. */
function isBack(now: unknown, { before, after }: Difference): boolean {
	if (typeIs(now, "number") && typeIs(before, "number") && typeIs(after, "number"))
		return math.abs(now - before) < math.abs(now - after);
	return sameData(now, before);
}

/**
 * Warns if a game whose truth is outside `Data` writes over what a trade or an escrow has changed there. Play may undo a change
 * too, so only a listener, an assigned table or a change at the player's leave counts. It takes snapshots of `Data`, and `data`
 * are the game's tables. Nothing here yields.
 */
export class Overwrites {
	private watched: ReadonlyArray<Watched> = [];
	/** Whether listeners have run since the last look. */
	private isFilled = false;
	/** Whether its player has left since the last change of a function, so that no other change is play. */
	private hasLeft = false;

	public constructor(
		private readonly library: Library,
		private readonly key: string,
	) {}

	public isWatching(): boolean {
		return !this.watched.isEmpty();
	}

	/** A function has changed the data. */
	public note(author: Author, before: object, after: object, data: unknown): void {
		const kept = this.watched.filter((each) => sameData(valueAt(after, each.keys), each.after));
		const added = differences(before, after).map((each) => ({
			...each,
			author,
			tables: tablesAt(data, each.keys),
		}));
		this.watched = [...added, ...firstOf(kept)];
		this.hasLeft = false;
	}

	/** Listeners of `OnSave` are about to run. */
	public filling(): void {
		this.isFilled = true;
	}

	/** The game is about to hear that the player leaves. */
	public leaving(): void {
		this.hasLeft = true;
	}

	/** Baton itself has put tables back. */
	public forget(): void {
		this.watched = [];
	}

	/** Ends the watch of each value that has changed since, or was written anew. */
	public look(snapshot: object, data: unknown): void {
		const { isFilled } = this;
		this.isFilled = false;
		if (!this.isWatching()) return;
		const isKept = ({ keys, after }: Watched): boolean => sameData(valueAt(snapshot, keys), after);
		const written = this.watched.filter((each) => {
			if (isFilled || (this.hasLeft && !isKept(each))) return true;
			const now = tablesAt(data, each.keys);
			return each.tables.some((known, index) => known !== now[index]);
		});
		this.watched = this.watched.filter((each) => !written.includes(each) && isKept(each));
		// Then the assigned table was made of `Data`.
		if (!isFilled && written.some(isKept)) return;
		for (const each of written) {
			if (!isBack(valueAt(snapshot, each.keys), each)) continue;
			const { what, by, cure } = each.author;
			const [place, path] = [gameLine(by), this.pathOf(each)];
			warnOnce(
				this.library.platform,
				`overwritten ${place}`,
				`Baton: ${what} at ${place} changed ${path}, but an OnSave listener or the game's own copy of Data has undone ` +
					`that, so a payment or goods are lost. ${cure}`,
			);
		}
	}

	/** The function of a trade has changed nothing, and a moment later the data are `after`. */
	public noteLate({ what, by }: Author, before: object, after: object): void {
		const [first] = differences(before, after);
		if (first === undefined) return;
		const place = gameLine(by);
		warnOnce(
			this.library.platform,
			`late ${place}`,
			`Baton: ${what} at ${place} changed nothing, and ${this.pathOf(first)} has changed right after it. That is no part ` +
				`of the trade, so a crash can undo it. Change Data in the function itself`,
		);
	}

	private pathOf({ keys }: Difference): string {
		return `Data${keys.map((key) => stepTo(key)).join("")} of "${this.key}"`;
	}
}
