//!native
//!optimize 2
import { DATA_BYTES, FORMER_DATA_BYTES } from "../../backend/limits";
import { leafBytes, numberBytes } from "./jsonBytes";
import {
	BRACKETS,
	bytesOf,
	COLON,
	COMMA,
	heightOf,
	holdsBuffers,
	SizeInfo,
	sizeInfo,
	MAX_DEPTH,
	OPEN,
} from "./sizeInfo";
import { NameSizes } from "./nameSizes";
import { QuickWalk } from "./quickWalk";
import { MAX_ESCAPED, receiveTable } from "./received";
import { Measure, TrueSizes } from "./trueSizes";
import { stepTo, tooDeep, unstorable, wrongKey } from "./unstorable";

/** A value that can be stored: it is deep-frozen now. `bytes` is an upper bound of the length of its JSON text. */
export interface Validated {
	readonly ok: true;
	readonly bytes: number;
	/** How many tables were walked: those that had not been admitted before. */
	readonly fresh: number;
}

/** A value that cannot: where, like `data.pets[3].name`, and why, with what to do. Nothing was frozen. */
export interface Refused {
	readonly ok: false;
	readonly path: string;
	readonly reason: string;
	/** Whether only the upper bounds of what was admitted before say so. */
	readonly isRough?: boolean;
}

/** What is wrong, and the way to it, innermost first: names of fields, and places of elements, counted from 0. */
interface Failure {
	readonly reason: string;
	readonly way: Array<defined>;
	readonly isRough: boolean;
}

/** What one walk has found so far. */
interface Walk {
	/**
	 * What is known of the tables that passed in this walk, and {@link OPEN} for those the walk is inside of. They are
	 * frozen only when the whole value has passed.
	 */
	readonly met: Map<object, SizeInfo>;
	/** Given if all tables are to be walked, whether they were admitted before or not. */
	readonly pause?: () => void;
	/** How many buffers were met, and tables that hold some. */
	buffers: number;
	failure?: Failure;
}

/** What JSON takes for a gap in a list. */
const GAP_BYTES = "null,".size();

/** No value whose upper bound is this many times the limit is measured: a table can be in so many places that it never ends. */
const MAX_OVERSTATED = 16;

const noPause = () => {};

function pathOf(root: string, { way }: Failure): string {
	let path = root;
	for (let index = way.size() - 1; index >= 0; index--) path += stepTo(way[index]);
	return path;
}

/**
 * The gate by which a value enters a profile. It remembers tables it has admitted, for as long as they live, and does not
 * walk them again: they are frozen, so they cannot have changed. An update that shares most of its structure with the data
 * before it costs only what is new.
 *
 * To remember all tables would take half the time of a load, and more of the garbage collector's. So a load leaves out the
 * small and plain ones: a few named fields without tables and buffers. Of what an update makes, most often only the whole is
 * remembered. Tables that hold buffers always are, and so are those around them.
 */
export class Validator {
	private readonly validated = new WeakMap<object, SizeInfo>();
	/** The lengths of stored lists that have gaps. */
	private readonly gapped = new WeakMap<object, number>();
	/** Whether it has met buffers. Few games have any, and without them there is nothing to copy. */
	public hasBuffers = false;
	private readonly names = new NameSizes();
	private readonly quick: QuickWalk;
	private readonly sizes?: TrueSizes;

	/**
	 * @param maxBytes The largest value to admit, in bytes of JSON text.
	 * @param measure Decides about values whose upper bound is larger. Without it, that bound does.
	 */
	public constructor(
		private readonly maxBytes: number = DATA_BYTES,
		measure?: Measure,
	) {
		this.sizes = measure !== undefined ? new TrueSizes(measure) : undefined;
		this.quick = new QuickWalk(this.validated, this.names, maxBytes);
	}

	/**
	 * Checks that `value` survives being stored, and deep-freezes it: the caller's own tables, not copies. A refused
	 * value is left as it was, and nothing of it is remembered. `root` is what paths begin with. Of `before`, which was
	 * admitted, most is still in its place: that makes this quicker. Does not yield.
	 *
	 * Nothing can freeze a buffer. So keep a {@link copy} of an admitted value, not the value itself.
	 */
	public validate(value: unknown, root = "data", before?: unknown): Validated | Refused {
		// Copies of buffers need what is remembered of the tables around them.
		if (!this.hasBuffers && typeIs(value, "table") && typeIs(before, "table") && this.validated.has(before)) {
			const [fresh, bytes] = this.quick.validate(value, before);
			if (fresh !== undefined) return { ok: true, bytes: bytes!, fresh };
		}
		const validated = this.walk(value, root, undefined, before);
		// What is remembered of a table is an upper bound, so a closer look may find that all fits.
		return validated.ok || validated.isRough !== true ? validated : this.walk(value, root, noPause, before);
	}

	/**
	 * Admitted data with `amount` added to the number in `field`: what {@link admit} would make of them, without a walk.
	 * Undefined if nothing changes, or anything is unusual. Does not yield.
	 */
	public withSum(data: object, field: string, amount: number): object | undefined {
		const known = this.validated.get(data);
		const old = (data as Map<string, unknown>).get(field);
		if (known === undefined || this.hasBuffers || !typeIs(old, "number")) return undefined;
		const sum = old + amount;
		if (sum === old || sum - sum !== 0) return undefined;
		const bytes = bytesOf(known) + numberBytes(sum) - numberBytes(old);
		if (bytes > this.maxBytes) return undefined;
		const made = table.clone(data as Map<string, unknown>);
		made.set(field, sum);
		this.validated.set(made, sizeInfo(bytes, heightOf(known), false));
		return table.freeze(made);
	}

	/** The true size of a storable value, where that can be had; else `bound`. */
	private measured(value: unknown, bound: number): number {
		const { sizes } = this;
		return sizes !== undefined && bound <= MAX_OVERSTATED * this.maxBytes
			? math.min(bound, sizes.measure(value))
			: bound;
	}

	/** How large data may be that follow `before`. What a store holds has to load, and to be changed, whatever wrote it. */
	private limitAfter(before: unknown): number {
		const found = typeIs(before, "table")
			? this.visit(before, 0, { met: new Map(), buffers: 0, pause: noPause })
			: undefined;
		const bytes = found !== undefined && bytesOf(found) > this.maxBytes ? this.measured(before, bytesOf(found)) : 0;
		return bytes > this.maxBytes ? math.max(bytes, FORMER_DATA_BYTES) : this.maxBytes;
	}

	/**
	 * Deep-freezes data that a store has given, and remembers them, so that {@link admit} need not walk them: what was
	 * stored can be stored again. Only numbers are looked at, since Roblox also stores NaN and infinity. What holds one is
	 * not remembered. `pause` is called now and then and may yield. Nobody else may have the data.
	 */
	public receive(value: unknown, pause: () => void = noPause): void {
		if (!typeIs(value, "table") || this.validated.has(value)) return;
		const [isOk, weight] = pcall(() => receiveTable(value as Map<string, unknown>, this.validated, pause)[0]);
		if (isOk && holdsBuffers(this.validated.get(value)!)) this.hasBuffers = true;
		// Only now: an exact size takes longer.
		if (isOk && weight * MAX_ESCAPED > this.maxBytes) this.walk(value, "data", pause);
	}

	/**
	 * Lets the lists in stored data keep their gaps, which no other list may have. What the data share with `dense` is not
	 * walked. Freezes nothing, and does not yield.
	 */
	public allowGaps(value: unknown, dense?: unknown): void {
		if (value === dense || !typeIs(value, "table")) return;
		const others = typeIs(dense, "table") ? (dense as Map<defined, unknown>) : undefined;
		let count = 0;
		let last = 0;
		for (const [key, child] of pairs(value as Map<defined, unknown>)) {
			count += 1;
			if (typeIs(key, "number") && key > last) last = key;
			this.allowGaps(child, others?.get(key));
		}
		if (last > count) this.gapped.set(value, last);
	}

	/** Lets a copy of such a list keep them, too. */
	public inheritGaps(list: object, copy: object): void {
		const length = this.gapped.get(list);
		if (length !== undefined) this.gapped.set(copy, length);
	}

	/** The JSON size of an admitted value, in bytes. It may be an upper bound if it is at most `enough`. */
	public bytesOf(value: unknown, enough: number): number {
		// Every save asks.
		const known = this.validated.get(value as object);
		if (known !== undefined && bytesOf(known) <= math.min(enough, this.maxBytes)) return bytesOf(known);
		const noted = this.sizes?.noted(value);
		if (noted !== undefined && noted <= enough) return noted;
		const rough = this.walk(value, "data");
		if (rough.ok && rough.bytes <= enough) return rough.bytes;
		const exact = this.walk(value, "data", noPause);
		if (!exact.ok) return math.huge;
		return exact.bytes <= enough ? exact.bytes : this.measured(value, exact.bytes);
	}

	/** With `pause` it also walks what was admitted before. */
	private walk(value: unknown, root: string, pause?: () => void, before?: unknown): Validated | Refused {
		const walk: Walk = { met: new Map(), buffers: 0, pause };
		const found = typeIs(value, "table")
			? this.visit(value, 0, walk)
			: sizeInfo(leafIn(walk, value) ?? 0, 0, false);
		const { failure } = walk;
		if (failure !== undefined) {
			const { reason, isRough } = failure;
			return { ok: false, path: pathOf(root, failure), reason, isRough };
		}
		const { maxBytes } = this;
		const bound = bytesOf(found!);
		const isRough = pause === undefined;
		let bytes = bound;
		if (bound > maxBytes)
			bytes = this.sizes?.within(maxBytes, value, before) ?? (isRough ? bound : this.measured(value, bound));
		if (bytes > maxBytes && (isRough || bytes > this.limitAfter(before))) {
			const reason = `can take ${bytes} bytes as JSON, but a record holds at most ${maxBytes}; store less`;
			return { ok: false, path: root, reason, isRough };
		}
		if (bytes !== bound) this.sizes?.note(value, bytes);
		if (walk.buffers > 0) this.hasBuffers = true;
		let fresh = 0;
		for (const [each, known] of pairs(walk.met)) {
			if (!table.isfrozen(each)) table.freeze(each);
			this.validated.set(each, known);
			fresh += 1;
		}
		return { ok: true, bytes, fresh };
	}

	/**
	 * Copies the buffers of an admitted value, and the tables around them. The copy is frozen and admitted, too.
	 * Returns the value itself if it holds no buffers. Does not yield.
	 */
	public copy<V>(value: V): V {
		if (!this.hasBuffers) return value;
		const found = typeIs(value, "table") ? this.validated.get(value) : undefined;
		if (found === undefined || !holdsBuffers(found)) return value;
		const copy = table.clone(value as unknown as Map<unknown, unknown>);
		for (const [key, child] of pairs(copy)) {
			copy.set(key, typeIs(child, "buffer") ? buffer.fromstring(buffer.tostring(child)) : this.copy(child));
		}
		this.validated.set(copy, found);
		return table.freeze(copy) as unknown as V;
	}

	/** Walks a table, and answers what is known of it then; undefined where it is refused. */
	private visit(value: object, depth: number, walk: Walk): SizeInfo | undefined {
		const { met } = walk;
		const seen = (walk.pause === undefined ? this.validated.get(value) : undefined) ?? met.get(value);
		if (seen === OPEN) return refuse(walk, "contains itself; store an id instead of the reference");
		if (seen !== undefined) {
			if (holdsBuffers(seen)) walk.buffers += 1;
			return depth + heightOf(seen) > MAX_DEPTH ? refuse(walk, tooDeep(), true) : seen;
		}
		if (depth >= MAX_DEPTH) return refuse(walk, tooDeep());
		if (getmetatable(value) !== undefined) {
			return refuse(walk, "is an object of a class, or has a metatable; store a plain table");
		}
		met.set(value, OPEN);
		walk.pause?.();
		const { buffers } = walk;
		let bytes = BRACKETS;
		let height = 0;
		let hasNames = false;
		let places = 0;
		let last = 0;
		for (const [key, child] of pairs(value as Map<defined, unknown>)) {
			if (typeIs(key, "string")) {
				hasNames = true;
				const size = this.names.bytesOf(key);
				if (size === undefined)
					return refuse(walk, "has a key that is not valid UTF-8; use valid text as keys");
				bytes += size + COLON + COMMA;
			} else if (typeIs(key, "number")) {
				places += 1;
				bytes += COMMA;
				if (key % 1 !== 0 || key < 1) return refuse(walk, wrongKey(key));
				if (key > last) last = key;
			} else {
				return refuse(walk, wrongKey(key));
			}
			let size: number | undefined;
			if (typeIs(child, "table")) {
				const found = this.visit(child, depth + 1, walk);
				if (found !== undefined) {
					size = bytesOf(found);
					height = math.max(height, heightOf(found));
				}
			} else {
				size = leafIn(walk, child);
			}
			if (size === undefined) {
				walk.failure!.way.push(key);
				return undefined;
			}
			bytes += size;
		}
		if (hasNames && places > 0) {
			return refuse(
				walk,
				"mixes named fields with array elements, so Roblox would drop some of them; use separate tables",
			);
		}
		// A walk for the exact size also meets stored lists that have passed before.
		if (places !== last && last > (this.gapped.get(value) ?? 0) && !this.validated.has(value)) {
			const reason =
				`is an array with holes (${places} elements, but the last index is ${last}); for keys ` +
				"such as user ids, use strings. In a list, remove with table.remove or put false into an empty slot";
			return refuse(walk, reason);
		}
		const found = sizeInfo(bytes + (last - places) * GAP_BYTES, height + 1, walk.buffers > buffers);
		met.set(value, found);
		return found;
	}
}

/** The JSON size of a value that is no table; undefined where it is refused. */
function leafIn(walk: Walk, value: unknown): number | undefined {
	if (typeIs(value, "buffer")) walk.buffers += 1;
	return leafBytes(value) ?? refuse(walk, unstorable(value));
}

/** Ends the walk: whoever hears of it goes back at once and notes its own step. */
function refuse(walk: Walk, reason: string, isRough = false): undefined {
	walk.failure = { reason, way: [], isRough: isRough && walk.pause === undefined };
	return undefined;
}
