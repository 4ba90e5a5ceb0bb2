//!native
//!optimize 2
import { contentOf, isLong, Text } from "./jsonSizes";

type Table = Map<defined, unknown>;

/** A long string, buffer or key that takes more bytes than in the last snapshot. */
export interface GrownValue {
	/** The keys that lead to the value. If the value is a key, it is the last of them. */
	readonly path: ReadonlyArray<defined>;
	readonly content: string;
	/** What to store at `path` instead. Undefined leaves the entry out. */
	readonly last: unknown;
	/** The bytes of JSON that it has gained, and that storing `last` saves at least. */
	readonly gain: number;
}

export interface Comparison {
	/** The last snapshot. */
	readonly last: object;
	/** Maps the game's tables to their snapshots, to recognize one that has moved. */
	readonly sources?: ReadonlyMap<object, object>;
	/** The values that the last snapshot has left out. */
	readonly withheld: ReadonlyArray<GrownValue>;
	readonly bytesOf: (value: unknown) => number;
}

/** A long text of the game's tables, and the value that the last snapshot has in its place. */
interface Place {
	readonly path: ReadonlyArray<defined>;
	readonly text: Text;
	readonly content: string;
	readonly was: unknown;
	readonly isElement: boolean;
}

/** The tables and long texts of a snapshot. Each text can be claimed once, so that none is stored twice. */
class Contents {
	public readonly tables = new Set<object>();
	private readonly texts = new Map<string, Array<Text>>();

	public add(value: unknown): void {
		if (isLong(value)) {
			const content = contentOf(value);
			if (!this.texts.has(content)) this.texts.set(content, []);
			this.texts.get(content)!.push(value);
		} else if (typeIs(value, "table")) {
			this.tables.add(value);
			for (const [key, child] of value as Table) {
				this.add(key);
				this.add(child);
			}
		}
	}

	public claim(content: string): boolean {
		return this.texts.get(content)?.pop() !== undefined;
	}

	public unclaimed(): Array<Text> {
		const all = new Array<Text>();
		for (const [, texts] of this.texts) for (const text of texts) all.push(text);
		return all;
	}
}

const lengthOf = (list: Table): number => (list as unknown as Array<defined>).size();

/** Returns the long texts of `data`, except those that are where they were. Those are claimed from `old`. */
function changedPlaces(data: object, { last, sources, withheld }: Comparison, old: Contents): Array<Place> {
	const earlier = new Map(withheld.map((each) => [each.content, each]));
	const places = new Array<Place>();
	const path = new Array<defined>();
	const add = (text: Text, atPlace: unknown, isElement: boolean, mayHaveMoved: boolean): void => {
		const content = contentOf(text);
		if (isLong(atPlace) && contentOf(atPlace) === content && old.claim(content)) return;
		// A withheld value keeps its stand-in when it moves within a list. Its new place had another item's value.
		const known = mayHaveMoved ? earlier.get(content) : undefined;
		places.push({ path: [...path], text, content, was: known !== undefined ? known.last : atPlace, isElement });
	};
	const visit = (value: Table, atPlace: unknown, isInList: boolean): void => {
		const source = sources?.get(value);
		const isKnown = source !== undefined && old.tables.has(source);
		let before = (isKnown ? source : typeIs(atPlace, "table") ? atPlace : undefined) as Table | undefined;
		const isList = lengthOf(value) > 0;
		// After a removal, an index may belong to the removed item, which must not come back.
		if (isList && before !== undefined && lengthOf(value) < lengthOf(before)) before = undefined;
		const mayHaveMoved = isList || (isInList && !isKnown);
		for (const [key, child] of value) {
			const was = before?.get(key);
			path.push(key);
			if (isLong(key) && (was === undefined || !old.claim(key as string))) add(key, undefined, false, false);
			if (isLong(child)) add(child, was, isList, mayHaveMoved);
			else if (typeIs(child, "table")) visit(child as Table, was, mayHaveMoved);
			path.pop();
		}
	};
	visit(data as Table, last, false);
	return places;
}

/**
 * Returns the long strings, buffers and keys of storable `data` that have grown since the last snapshot, by bytes
 * gained, most first. One that has only moved has not grown. Pure.
 */
export function grownValues(data: object, comparison: Comparison): Array<GrownValue> {
	const { bytesOf } = comparison;
	const old = new Contents();
	old.add(comparison.last);
	const changed = changedPlaces(data, comparison, old).filter(({ content }) => !old.claim(content));
	const grown = new Array<GrownValue>();
	const unpaired = new Array<GrownValue>();
	for (const { path, text, content, was, isElement } of changed) {
		// A short element is probably another item, which the game has removed before it added this one.
		const hasLast = isLong(was) ? old.claim(contentOf(was)) : was !== undefined && !isElement;
		if (hasLast) grown.push({ path, content, last: was, gain: bytesOf(text) - bytesOf(was) });
		else {
			const last = isElement ? false : undefined;
			unpaired.push({ path, content, last, gain: bytesOf(text) - (isElement ? "false".size() : 0) });
		}
	}
	// A text that has both moved and changed looks new. Compare it with a vanished one, in case it has not grown.
	const vanished = old.unclaimed().map((text) => bytesOf(text));
	vanished.sort((a, b) => a > b);
	unpaired.sort(isGreater).forEach((each, rank) => grown.push({ ...each, gain: each.gain - (vanished[rank] ?? 0) }));
	return grown.filter(({ gain }) => gain > 0).sort(isGreater);
}

/** Equal gains are ordered by content, so that the next scan withholds the same values. */
function isGreater(a: GrownValue, b: GrownValue): boolean {
	return a.gain !== b.gain ? a.gain > b.gain : a.content < b.content;
}
