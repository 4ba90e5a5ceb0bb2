/**
 * Roblox stores buffers, compressed buffers and non-finite numbers as objects with `"m": null`. The Luau side cannot
 * decode all of them, so it gets each as a buffer with the object's JSON, which is restored on the way out.
 */
interface OddValue {
	readonly m: null;
	readonly t: string;
	readonly base64?: string;
}

const SIGN = /"m"\s*:\s*null/;

function isOdd(value: unknown): value is OddValue {
	return typeof value === "object" && value !== null && "m" in value && value.m === null;
}

function replaced(text: string, replace: (odd: OddValue) => unknown): string {
	if (!SIGN.test(text)) return text;
	return JSON.stringify(JSON.parse(text, (_, value: unknown) => (isOdd(value) ? replace(value) : value)));
}

/** Wraps the tagged objects in a store's JSON as plain buffers, for Luau. */
export function wrapOdd(text: string): string {
	return replaced(text, (odd) => ({
		m: null,
		t: "buffer",
		base64: Buffer.from(JSON.stringify(odd)).toString("base64"),
	}));
}

/** The inverse of `wrapOdd`. */
export function unwrapOdd(text: string): string {
	return replaced(text, ({ base64 = "" }) => JSON.parse(Buffer.from(base64, "base64").toString("utf8")) as unknown);
}
