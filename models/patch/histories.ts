import type { Random } from "../engine/random.ts";
import { type Fields, isFields, isList, type List, type Value } from "./patch.ts";

function nameOf(random: Random): string {
	return "abcdef"[random(6)]!;
}

function valueOf(random: Random, depth: number): Value {
	const kind = random(depth > 0 ? 6 : 4);
	if (kind < 4) return random(5);
	if (kind === 4) return Array.from({ length: random(6) }, () => valueOf(random, depth - 1));
	return Object.fromEntries(Array.from({ length: random(4) }, () => [nameOf(random), valueOf(random, depth - 1)]));
}

/** Returns a randomly changed copy that shares its unchanged parts with `value`. */
function changed(random: Random, value: Value | undefined): Value {
	if (random(4) === 0) return valueOf(random, 2);
	if (isList(value)) return changedList(random, value);
	return isFields(value) ? changedFields(random, value) : valueOf(random, 2);
}

function changedList(random: Random, list: List): List {
	const copy = [...list];
	const place = random(copy.length + 1);
	if (random(3) === 0) copy.splice(place, 1);
	else if (random(2) === 0) copy.splice(place, 0, valueOf(random, 1));
	else copy[place] = changed(random, copy[place]);
	return copy;
}

function changedFields(random: Random, fields: Fields): Fields {
	const copy = { ...fields };
	const name = nameOf(random);
	if (random(4) === 0) delete copy[name];
	else copy[name] = changed(random, copy[name]);
	return copy;
}

/** Up to six versions of a player's data, oldest first. */
export function historyOf(random: Random): Array<Fields> {
	const versions: Array<Fields> = [{ a: valueOf(random, 3), b: valueOf(random, 3) }];
	for (let left = random(6); left > 0; left--) versions.push(changedFields(random, versions.at(-1)!));
	return versions;
}
