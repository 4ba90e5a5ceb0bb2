import { sameData } from "../frontEnd/entry";

// Whether a value is more like the one before a change or the one after it. All pure.

/** So many of the items that have come or gone stand for all: each costs a few passes through its list, in one frame. */
const MOST_MOVED = 50;

/** A number of the game's own copy may have moved on a little. */
export function isNearer(now: unknown, before: unknown, after: unknown): boolean {
	if (!typeIs(now, "number") || !typeIs(before, "number") || !typeIs(after, "number")) return false;
	return math.abs(now - before) < math.abs(now - after);
}

/** So may a list. Whether each item that has come is gone again, and each that has gone is back. */
export function hasOldItems(now: unknown, before: unknown, after: unknown): boolean {
	if (!typeIs(now, "table") || !typeIs(before, "table") || !typeIs(after, "table")) return false;
	const [old, made] = [before as Array<defined>, after as Array<defined>];
	const count = (list: object, item: defined): number =>
		(list as Array<defined>).filter((each) => sameData(each, item)).size();
	const moved = [...old.filter((item) => !made.includes(item)), ...made.filter((item) => !old.includes(item))];
	const telling = moved.filter((item, index) => index < MOST_MOVED && count(made, item) !== count(old, item));
	return !telling.isEmpty() && telling.every((item) => count(now, item) === count(old, item));
}
