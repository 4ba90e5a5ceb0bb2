import { gameLine, sameData, stepTo, warnOnce } from "../frontEnd/entry";
import { Library } from "./library";
import { distance, hasOldItems, isNearer, sizeOf, stemsFrom } from "./likeness";
import { EVIDENCE, evidenceOf, suspicionsOf } from "./suspicions";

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
	/** On the platform's clock. */
	readonly at: number;
	/** The game's tables on the way to it. */
	readonly tables: ReadonlyArray<object>;
	/** The value at the last look. */
	readonly seen: unknown;
	/** Whether listeners of `OnSave` have left it alone. If they copy it, that copy has the change, and the rest is play. */
	readonly isSaved?: boolean;
	/** Whether play has changed it in place, so that a table that play assigns proves nothing. */
	readonly isPlayed?: boolean;
}

type Sign = readonly [value: Watched, evidence: number];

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

function isReplaced({ keys, tables }: Watched, data: unknown): boolean {
	const now = tablesAt(data, keys);
	return tables.some((known, index) => known !== now[index]);
}

/**
 * Warns if a game whose truth is outside `Data` writes over what a trade or an escrow has changed there. Play may undo a change
 * too, so only a listener, an assigned copy or a change at the session's end is proof, and all else is evidence. It takes
 * snapshots of `Data`, and `data` are the game's tables. Nothing here yields.
 */
export class Overwrites {
	private watched: ReadonlyArray<Watched> = [];
	/** Whether listeners have run since the last look. */
	private isFilled = false;
	/** Whether its player has left or its end has begun since the last change of a function, so that no other change is play. */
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
		const kept = this.watched.mapFiltered((each) => {
			const seen = valueAt(after, each.keys);
			if (isReplaced(each, data) && sameData(seen, each.seen)) return undefined;
			return sameData(seen, each.before) ? undefined : { ...each, seen, tables: tablesAt(data, each.keys) };
		});
		const added = differences(before, after).map((each) => ({
			...each,
			author,
			at: this.library.platform.clock(),
			seen: each.after,
			tables: tablesAt(data, each.keys),
		}));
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

	/** Ends the watch of each value that is back, or was written anew. */
	public look(snapshot: object, data: unknown): void {
		const { isFilled, hasLeft } = this;
		const { clock } = this.library.platform;
		this.isFilled = false;
		if (!this.isWatching()) return;
		const isKept = ({ keys, seen }: Watched): boolean => sameData(valueAt(snapshot, keys), seen);
		const isMadeOfData = this.watched.some((each) => isReplaced(each, data) && isKept(each));
		const signs = new Array<Sign>();
		this.watched = this.watched.mapFiltered((each) => {
			const isAssigned = isReplaced(each, data);
			if (isKept(each)) return isAssigned ? undefined : isFilled ? { ...each, isSaved: true } : each;
			const { before, after } = each;
			const now = valueAt(snapshot, each.keys);
			const isBack = sameData(now, before);
			const isAlmostBack = (): boolean =>
				isBack || (each.seen === after && isNearer(now, before, after)) || hasOldItems(now, before, after);
			const suspect = (evidence?: number): void => {
				if (!each.isPlayed) signs.push([each, evidence ?? evidenceOf(each, now, clock() - each.at)]);
			};
			if (isFilled) {
				if (!each.isSaved && isAlmostBack()) this.report(each);
			} else if (hasLeft) {
				// A copy that has had the change may have moved anywhere in a whole visit, but hardly gets an item back.
				if (isBack || (sizeOf(after) < sizeOf(before) && hasOldItems(now, before, after))) this.report(each);
				// What changes only now is a copy's, and has to show the change.
				else suspect(stemsFrom(now, each.seen, before) ? EVIDENCE.holds : EVIDENCE.strong);
			} else if (isAssigned && !isMadeOfData && !each.isPlayed && isAlmostBack()) this.report(each);
			else {
				suspect();
				if (!isAssigned && !isBack) return { ...each, seen: now, isPlayed: true };
			}
		});
		this.weigh(signs);
	}

	/** The strongest sign stands for its function and field: a copy is as before the first of several calls. */
	private weigh(signs: Array<Sign>): void {
		const { platform } = this.library;
		const weighed = new Set<string>();
		for (const [undone, evidence] of signs.sort(([, a], [, b]) => a > b)) {
			const { what, by, cure } = undone.author;
			const place = gameLine(by);
			// Income hides the overwrite of a low price, which must not speak for a high one.
			const digits = math.floor(math.log10(distance(undone.after, undone.before)));
			const subject = `${place} ${undone.keys[0]} ${digits}`;
			if (weighed.has(subject)) continue;
			weighed.add(subject);
			if (!suspicionsOf(platform).add(subject, evidence)) continue;
			warnOnce(
				platform,
				`suspected ${place}`,
				`Baton: ${what} at ${place} changed ${this.pathOf(undone)}, and its next change looks like an overwrite. If that ` +
					`came from a copy outside Data, a payment or goods can be lost. ${cure}`,
			);
		}
	}

	private report(undone: Watched): void {
		const { what, by, cure } = undone.author;
		const [place, path] = [gameLine(by), this.pathOf(undone)];
		warnOnce(
			this.library.platform,
			`overwritten ${place}`,
			`Baton: ${what} at ${place} changed ${path}, but an OnSave listener or the game's own copy of Data has undone ` +
				`that, so a payment or goods are lost. ${cure}`,
		);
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
