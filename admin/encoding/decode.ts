import { fromBase64 } from "./base64";

/** What `HttpService:JSONDecode` says about any text that is not JSON. */
const UNREADABLE = "Can't parse JSON";

const UNESCAPES: Record<string, string> = {
	['"']: '"',
	["\\"]: "\\",
	["/"]: "/",
	b: "\b",
	f: "\f",
	n: "\n",
	r: "\r",
	t: "\t",
};

const WORDS: Array<[word: string, value: unknown]> = [
	["null", undefined],
	["true", true],
	["false", false],
];

const NOT_FINITE = new Map<unknown, number>([
	["nan", 0 / 0],
	["inf", math.huge],
	["-inf", -math.huge],
]);

function fail(): never {
	error(UNREADABLE, 0);
}

class Reader {
	/** 1-based, as Luau's string library counts. */
	private position = 1;

	public constructor(private readonly text: string) {}

	public readDocument(): unknown {
		const value = this.readValue();
		this.skipSpace();
		if (this.position <= this.text.size()) fail();
		return value;
	}

	private skipSpace(): void {
		const [, last] = string.find(this.text, "^[ \t\r\n]*", this.position);
		this.position = (last as number) + 1;
	}

	/** Returns the next character after any whitespace. Stored JSON has none, so that is the fast path. */
	private peek(): string {
		const [code] = string.byte(this.text, this.position);
		if (code !== undefined && code <= 32) this.skipSpace();
		return string.sub(this.text, this.position, this.position);
	}

	/** Skips white space, then takes `char` if it comes next. */
	private take(char: string): boolean {
		if (this.peek() !== char) return false;
		this.position += 1;
		return true;
	}

	private readValue(): unknown {
		const first = this.peek();
		if (first === '"' || first === "{" || first === "[") {
			this.position += 1;
			return first === '"' ? this.readString() : first === "{" ? this.readObject() : this.readArray();
		}
		if (first >= "0" && first <= "9") return this.readNumber();
		for (const [word, value] of WORDS) {
			if (string.sub(this.text, this.position, this.position + word.size() - 1) === word) {
				this.position += word.size();
				return value;
			}
		}
		return this.readNumber();
	}

	private readNumber(): number {
		const [digits] = string.match(this.text, "^-?%d+%.?%d*[eE]?[+-]?%d*", this.position);
		const value = typeIs(digits, "string") ? tonumber(digits) : undefined;
		if (value === undefined) fail();
		this.position += (digits as string).size();
		return value;
	}

	private readString(): string {
		let parts: Array<string> | undefined;
		while (true) {
			const [, last, plain] = string.find(this.text, '^([^%z\x01-\x1F"\\]*)', this.position);
			if (last === undefined) fail();
			this.position = last + 2;
			const stop = string.sub(this.text, last + 1, last + 1);
			if (stop === '"' && parts === undefined) return plain as string;
			parts ??= [];
			parts.push(plain as string);
			if (stop === '"') return parts.join("");
			if (stop !== "\\") fail();
			parts.push(this.readEscape());
		}
	}

	private readEscape(): string {
		const char = string.sub(this.text, this.position, this.position);
		this.position += 1;
		if (char !== "u") return UNESCAPES[char] ?? fail();
		const code = this.readHex();
		if (code < 0xd800 || code > 0xdfff) return utf8.char(code);
		// Decode a UTF-16 surrogate pair.
		if (string.sub(this.text, this.position, this.position + 1) !== "\\u") fail();
		this.position += 2;
		const low = this.readHex();
		return utf8.char(0x10000 + (code - 0xd800) * 0x400 + (low - 0xdc00));
	}

	private readHex(): number {
		const [digits] = string.match(this.text, "^%x%x%x%x", this.position);
		const code = typeIs(digits, "string") ? tonumber(digits, 16) : undefined;
		if (code === undefined) fail();
		this.position += 4;
		return code;
	}

	private readObject(): unknown {
		const result: Record<string, unknown> = {};
		let hasMark = false;
		if (this.take("}")) return result;
		while (true) {
			if (!this.take('"')) fail();
			const key = this.readString();
			if (!this.take(":")) fail();
			const value = this.readValue();
			result[key] = value;
			// `"m": null` tags a buffer or a non-finite number. No Luau table can encode to that, since it cannot hold
			// nil.
			if (key === "m" && value === undefined) hasMark = true;
			if (this.take("}")) return hasMark ? this.untagged(result) : result;
			if (!this.take(",")) fail();
		}
	}

	/** Decodes a tagged object to its buffer or number. */
	private untagged(fields: Record<string, unknown>): unknown {
		const { t, v, base64 } = fields;
		if (t === "numeric") return NOT_FINITE.get(v) ?? fields;
		if (t !== "buffer") return fields;
		return (typeIs(base64, "string") ? fromBase64(base64) : undefined) ?? fail();
	}

	private readArray(): object {
		const result: Record<number, unknown> = {};
		if (this.take("]")) return result;
		let count = 0;
		while (true) {
			count += 1;
			// Assign by index, so that a null leaves a gap instead of shifting later items.
			rawset(result, count, this.readValue());
			if (this.take("]")) return result;
			if (!this.take(",")) fail();
		}
	}
}

/**
 * The value of a JSON text by the rules of `HttpService:JSONDecode`: null leaves a field out, an array and an object without
 * members are both an empty table. Throws on anything that is not JSON.
 */
export function decodeJson(text: string): unknown {
	return new Reader(text).readDocument();
}
