/** The hash's modulus. It is below 2^32, so that every step is exact in floating point. */
const MODULUS = 4294967291;
const CHUNK = 4000;

/** Returns a deterministic hash of a text, as eight hexadecimal digits. */
export function hashOf(text: string): string {
	let hash = 5381;
	for (let from = 1; from <= text.size(); from += CHUNK) {
		const bytes = [...string.byte(text, from, math.min(from + CHUNK - 1, text.size()))];
		for (const byte of bytes) hash = (hash * 33 + byte) % MODULUS;
	}
	return string.format("%08x", hash);
}
