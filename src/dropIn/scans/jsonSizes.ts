//!native
//!optimize 2
import { jsonBytes, MAX_DATA_BYTES, Platform } from "../core";

/** A string or a buffer. */
export type Text = string | buffer;

/**
 * The length from which a string or buffer is *long*. Ids and the names of kinds are shorter, and must never be left
 * out: a purchase whose id is missing would be granted again.
 */
const LONG_BYTES = 64;
/**
 * Roblox compresses buffers, but validation rejects data whose uncompressed size is far beyond the limit. So a buffer
 * counts as at least this share of its length.
 */
const LEAST_BUFFER_SHARE = 1 / 8;

export function isLong(value: unknown): value is Text {
	if (typeIs(value, "string")) return value.size() >= LONG_BYTES;
	return typeIs(value, "buffer") && buffer.len(value) >= LONG_BYTES;
}

export const contentOf = (text: Text): string => (typeIs(text, "string") ? text : buffer.tostring(text));

interface Cache {
	readonly strings: Map<string, number>;
	readonly buffers: Map<string, number>;
}

const emptyCache = (): Cache => ({ strings: new Map(), buffers: new Map() });

/**
 * Measures storable values as JSON, for one scan of a profile. It takes the sizes of long strings and buffers from the
 * `earlier` scan, so that an oversized value is not encoded every 3 s. No method yields.
 */
export class JsonSizes {
	private readonly cache = emptyCache();
	private readonly inherited: Cache;

	public constructor(
		private readonly http: Platform["http"],
		earlier?: JsonSizes,
	) {
		this.inherited = earlier?.cache ?? emptyCache();
	}

	/** Returns true if this long string has been measured, which shows that it is valid UTF-8. */
	public has(text: string): boolean {
		return this.cache.strings.has(text);
	}

	/** Returns the size of `value`. A result above the size of a record may be too low. */
	public of(value: unknown): number {
		if (isLong(value)) return this.ofLong(value);
		// Encode all short keys and values as one list, whose commas stand for their own commas and colons.
		const short = new Array<defined>();
		const visit = (each: defined): number => {
			if (isLong(each)) return this.ofLong(each) + ",".size();
			if (!typeIs(each, "table")) {
				short.push(each);
				return 0;
			}
			let bytes = (next(each)[0] === undefined ? "[]," : "[,").size();
			for (const [key, child] of each as Map<defined, defined>)
				bytes += visit(child) + (typeIs(key, "string") ? visit(key) : 0);
			return bytes;
		};
		const bytes = visit(value as defined) - ",".size();
		return short.isEmpty() ? bytes : bytes + jsonBytes(this.http, short) - "[".size();
	}

	private ofLong(text: Text): number {
		const kind = typeIs(text, "string") ? "strings" : "buffers";
		const content = contentOf(text);
		let bytes = this.cache[kind].get(content) ?? this.inherited[kind].get(content);
		if (bytes === undefined) {
			const least = content.size() * (kind === "strings" ? 1 : LEAST_BUFFER_SHARE);
			bytes = least > MAX_DATA_BYTES ? least : math.max(least, jsonBytes(this.http, [text]) - "[]".size());
		}
		this.cache[kind].set(content, bytes);
		return bytes;
	}
}
