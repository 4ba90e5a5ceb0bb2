import { sameData } from "../core";

// Pure functions with which `Overwrites` detects that a trade's or escrow's change was undone. Each compares a value as
// it is `now` with its states `before` and `after` that change.

/** The most added or removed items that `hasOldItems` checks. Each costs a few passes through the array. */
const MAX_MOVED = 50;

/**
 * Returns true if the number `now` is closer to `before` than to `after`. Equality would be too strict, since the game
 * may overwrite `Data` from its own copy of the old value, which has changed a little in the meantime.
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
