import { deepClone } from "../../../src/util/deepClone";
import { SeededRandom } from "../../../kit/cloud/random";

/** A large value, and one small change of it. */
export interface Shape<T = defined> {
	readonly start: (random: SeededRandom) => T;
	readonly change: (value: T, random: SeededRandom) => T;
	/** The most bytes that one change may add to a patch. */
	readonly bytes: number;
}

export function listOf<T extends defined>(count: number, make: (index: number) => T): Array<T> {
	return table.create(count, 0).map((_, index) => make(index));
}

const shape = <T>(bytes: number, start: Shape<T>["start"], change: Shape<T>["change"]) =>
	({ bytes, start, change }) as unknown as Shape;

/** Returns a list in which one element is removed, inserted, moved or changed. */
function list<T extends defined>(
	bytes: number,
	size: number,
	make: Shape<T>["start"],
	change: Shape<T>["change"],
): Shape {
	return shape(
		bytes,
		(random) => listOf(size, () => make(random)),
		(value, random) => {
			const copy = table.clone(value);
			const [at, kind] = [random.integer(0, copy.size() - 1), random.integer(0, 4)];
			if (kind === 0) copy.remove(at);
			else if (kind === 1) copy.insert(at, make(random));
			else if (kind === 2) copy.insert(random.integer(0, value.size() - 1), copy.remove(at)!);
			else copy[at] = change(copy[at], random);
			return copy;
		},
	);
}

/** Returns a text in which a few characters give way to a word, or to nothing. */
function text(words: number, word: (random: SeededRandom) => string): Shape {
	return shape(
		60,
		(random) => listOf(words, () => word(random)).join(""),
		(value, random) => {
			const at = random.integer(1, (utf8.len(value)[0] as number) - 8);
			const rest = value.sub(utf8.offset(value, at + random.integer(0, 9))!);
			return value.sub(1, utf8.offset(value, at)! - 1) + (random.chance(0.7) ? word(random) : "") + rest;
		},
	);
}

function poked(value: buffer, random: SeededRandom, count = 1): buffer {
	const copy = buffer.fromstring(buffer.tostring(value));
	for (const _ of $range(1, count))
		buffer.writeu32(copy, random.integer(0, buffer.len(copy) - 4), random.integer(0, 2 ** 31));
	return copy;
}

export const petOf = (random: SeededRandom) => ({
	id: random.integer(0, 1e9),
	kind: "Dragon",
	level: random.integer(1, 3),
});
const pets = list(70, 100, petOf, (pet) => ({ ...pet, level: pet.level + 1 }));
const plot = text(200, (random) => `wall,${random.integer(0, 99)},0,${random.integer(0, 99)};`);
const flip = (flag: boolean) => !flag;

/** Returns three values of a shape in a list, each inside a table, or bare. */
function inside(inner: Shape, isBare = false): Shape {
	return shape(
		inner.bytes + 50,
		(random) => listOf(3, (slot) => (isBare ? inner.start(random) : { slot, value: inner.start(random) })),
		(value, random) => {
			const copy = table.clone(value);
			const slot = random.integer(0, 2);
			const changed = inner.change(isBare ? copy[slot] : (copy[slot] as { value: defined }).value, random);
			copy[slot] = isBare ? changed : { slot, value: changed };
			return copy;
		},
	);
}

const noise = shape(
	40,
	(random) => poked(buffer.create(3000), random, 1500),
	(value, random) => poked(value, random),
);

export const shapes: ReadonlyArray<readonly [name: string, shape: Shape]> = [
	["a list of tables", pets],
	[
		"a list that every change copies deeply",
		{ ...pets, change: (value, random) => deepClone(pets.change(value, random))! },
	],
	["a list of flags", list(70, 1000, (random) => random.chance(0.5), flip)],
	["a list of flags, few of them set", list(70, 1000, (random) => random.chance(0.02), flip)],
	[
		"a list of numbers",
		list(
			50,
			800,
			(random) => random.integer(0, 1e6),
			(value) => value + 1,
		),
	],
	[
		"a list of few names",
		list(
			90,
			600,
			(random) => `ore${random.integer(1, 5)}`,
			() => "air",
		),
	],
	["a text of records", plot],
	[
		"a text of characters that share bytes",
		text(1500, (random) => ["é", "è", "ũ", "猫", "猪", "😀", "😁"][random.integer(0, 6)]),
	],
	["a text that repeats itself", text(1000, (random) => (random.chance(0.98) ? "0,0;" : "1,7;"))],
	["a buffer of noise", noise],
	["a buffer that is nearly empty", { ...noise, start: (random) => poked(buffer.create(4000), random, 40) }],
	["lists inside elements", inside(pets)],
	["a list of lists", inside(pets, true)],
	["a list of texts", inside(plot, true)],
	["buffers inside elements", inside(noise)],
];
