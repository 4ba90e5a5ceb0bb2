import { sameData } from "../frontEnd";

// Pure functions that tell whether a value looks like its state before a change, rather than after it.

/** The most added or removed items to compare. Each costs a few passes through its array, all in one frame. */
const MAX_MOVED = 50;

/**
 * Returns true if a number is closer to its old value than to its new one. The game's own copy may have changed a
 * little.
 */
export function isNearer(now: unknown, before: unknown, after: unknown): boolean {
	if (!typeIs(now, "number") || !typeIs(before, "number") || !typeIs(after, "number")) return false;
	return math.abs(now - before) < math.abs(now - after);
}

/** Returns true if an array has lost each item that the change added, and has regained each item that it removed. */
export function hasOldItems(now: unknown, before: unknown, after: unknown): boolean {
	if (!typeIs(now, "table") || !typeIs(before, "table") || !typeIs(after, "table")) return false;
	const [old, made] = [before as Array<defined>, after as Array<defined>];
	const count = (list: object, item: defined): number =>
		(list as Array<defined>).filter((each) => sameData(each, item)).size();
	const moved = [...old.filter((item) => !made.includes(item)), ...made.filter((item) => !old.includes(item))];
	const telling = moved.filter((item, index) => index < MAX_MOVED && count(made, item) !== count(old, item));
	return !telling.isEmpty() && telling.every((item) => count(now, item) === count(old, item));
}
