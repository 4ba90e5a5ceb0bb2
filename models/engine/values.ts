/** A deep copy of plain data. Much quicker than `structuredClone`. */
export function copyOf<T>(value: T): T {
	if (typeof value !== "object" || value === null) return value;
	if (Array.isArray(value)) return value.map(copyOf) as T;
	const copy = { ...value };
	for (const name in copy) if (typeof copy[name] === "object") copy[name] = copyOf(copy[name]);
	return copy;
}

const numbersOfTexts = new Map<string, number>();

function numberOf(text: string): number {
	let number = numbersOfTexts.get(text);
	if (number === undefined) numbersOfTexts.set(text, (number = 1_000_000 + numbersOfTexts.size));
	return number;
}

function mix(hash: number, value: number, factor: number): number {
	const once = Math.imul(hash ^ value, factor);
	const twice = Math.imul(once ^ (once >>> 15), factor);
	return twice ^ (twice >>> 13);
}

const [LOW, HIGH] = [0x9e3779b1, 0x85ebca77];
const sum = new Int32Array(2);

/** Adds two 32-bit hashes of each value and its path to `sum`. Addition makes the order of fields irrelevant. */
function add(value: unknown, low: number, high: number): void {
	if (value === undefined) return;
	let own = -1;
	if (Array.isArray(value)) {
		own = value.length;
		for (let index = 0; index < own; index++) add(value[index], mix(low, index, LOW), mix(high, index, HIGH));
	} else if (typeof value === "object") {
		for (const name in value) {
			const field = numberOf(name);
			add((value as Record<string, unknown>)[name], mix(low, field, LOW), mix(high, field, HIGH));
		}
	} else {
		own = typeof value === "string" ? numberOf(value) : Number(value);
	}
	sum[0]! += mix(low, own, HIGH);
	sum[1]! += mix(high, own, LOW);
}

/** Returns a 53-bit hash. The chance of any collision among a million states is 1 in 18,000. */
export function fingerprintOf(value: unknown): number {
	sum.fill(0);
	add(value, 0x1234567, 0x7654321);
	return (sum[0]! >>> 0) * 2 ** 21 + (sum[1]! >>> 11);
}

export function isSame(a: unknown, b: unknown): boolean {
	return fingerprintOf(a) === fingerprintOf(b);
}

/** Sorts an unordered list in place, so that equivalent states get the same fingerprint. */
export function inOneOrder<T>(values: Array<T>): Array<T> {
	return values.sort((a, b) => fingerprintOf(a) - fingerprintOf(b));
}
