import { KeyInfo, Platform, Store } from "../../../src/platform/platform";
import { StartScript } from "./disposableScript";

/** A data store with the methods that Baton does without. */
export interface FactStore extends Store {
	SetAsync(key: string, value?: unknown, userIds?: Array<number>, options?: object): string;
}

/** What a fact is measured with. */
export interface Measuring {
	readonly platform: Platform;
	readonly store: FactStore;
	readonly startScript: StartScript;
	/** A key of the check's data store that nobody else uses; it is removed later. */
	readonly key: string;
}

/** Something that Roblox does, and that the emulated cloud does like it. */
export interface Fact {
	readonly what: string;
	/** The answer in words, or from where to where a number of seconds may lie. */
	readonly expected: string | readonly [low: number, high: number];
	/** Asks the real services. Yields; what it throws counts as the answer. */
	readonly measure: (measuring: Measuring) => string | number;
}

/** Returns what is expected, in words. */
export function expectation({ expected }: Fact): string {
	return typeIs(expected, "string") ? expected : `${expected[0]} to ${expected[1]} s`;
}

/** Measures a fact: the answer in words, and whether it is the expected one. Yields, and never throws. */
export function measureFact(
	{ expected, measure }: Fact,
	measuring: Measuring,
): { readonly measured: string; readonly isGood: boolean } {
	const [fine, answer] = pcall(() => measure(measuring));
	const measured = fine ? answer : `error: ${answer}`;
	if (typeIs(measured, "string")) return { measured, isGood: measured === expected };
	const isGood = !typeIs(expected, "string") && measured >= expected[0] && measured <= expected[1];
	return { measured: string.format("%.2f s", measured), isGood };
}

/** "fails" where the call throws a text that holds `words`; else what came instead. Yields. */
export function fails(call: () => unknown, words = ""): string {
	const [fine, cause] = pcall(call);
	if (fine) return "works";
	return tostring(cause).find(words, 1, true)[0] !== undefined ? "fails" : `fails: ${cause}`;
}

/** Returns the stored value, bypassing the read cache. Yields. */
export function read({ platform, store, key }: Measuring): unknown {
	const [value] = store.GetAsync(key, platform.uncachedRead);
	return value;
}

/** The answer of an update, and of how many runs of `transform`. Yields. */
export function update(
	{ store, key }: Measuring,
	transform: (value: unknown) => unknown,
): { readonly value: unknown; readonly info: KeyInfo | undefined; readonly runs: number } {
	let runs = 0;
	const [value, info] = store.UpdateAsync(key, (old) => {
		runs += 1;
		return $tuple(transform(old));
	});
	return { value, info, runs };
}

/** Returns a stored value in words: the same value gives the same words. */
export function show(value: unknown): string {
	if (typeIs(value, "string")) return `"${value}"`;
	if (typeIs(value, "buffer")) return `a buffer "${buffer.tostring(value)}"`;
	if (!typeIs(value, "table")) return value !== value ? "nan" : tostring(value);
	const parts = new Array<string>();
	for (const [key, item] of pairs(value as Map<unknown, unknown>)) parts.push(`[${show(key)}] = ${show(item)}`);
	parts.sort();
	return `{${parts.join(", ")}}`;
}
