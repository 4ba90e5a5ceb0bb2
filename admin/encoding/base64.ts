const ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

const letters = new Map<number, string>();
const values = new Map<number, number>();
for (let value = 0; value < 64; value++) {
	const letter = string.sub(ALPHABET, value + 1, value + 1);
	letters.set(value, letter);
	values.set(string.byte(letter)[0], value);
}

export function base64Length(bytes: number): number {
	return math.ceil(bytes / 3) * 4;
}

/** The bytes of a buffer as base64. */
export function toBase64(source: buffer): string {
	const parts = new Array<string>();
	const length = buffer.len(source);
	const byteAt = (index: number): number => (index < length ? buffer.readu8(source, index) : 0);
	for (let index = 0; index < length; index += 3) {
		const bits = byteAt(index) * 65536 + byteAt(index + 1) * 256 + byteAt(index + 2);
		for (let letter = 0; letter < 4; letter++) {
			const isPadding = index + letter > length;
			parts.push(isPadding ? "=" : letters.get(bit32.extract(bits, 18 - 6 * letter, 6))!);
		}
	}
	return parts.join("");
}

/** Decodes base64. Returns undefined if `text` is malformed. */
export function fromBase64(text: string): buffer | undefined {
	const [letterCount] = text.gsub("=", "");
	if (text.size() % 4 !== 0 || text.match("^[%w+/]*=?=?$")[0] === undefined) return undefined;
	const length = math.floor((letterCount.size() * 3) / 4);
	const result = buffer.create(length);
	for (let index = 0; index < length; index++) {
		const first = math.floor((index * 8) / 6);
		const pair = valueAt(text, first) * 64 + valueAt(text, first + 1);
		buffer.writeu8(result, index, bit32.extract(pair, 4 - ((index * 8) % 6), 8));
	}
	return result;
}

function valueAt(text: string, index: number): number {
	return values.get(string.byte(text, index + 1)[0]) ?? 0;
}
