import { SeededRandom } from "../../kit/cloud/random";

/** Something that a player does periodically. */
export interface Action<T> {
	readonly everySeconds: number;
	/** True if all players of a server perform the action in the same frame. */
	readonly together?: boolean;
	/** Returns the new data, copying only the tables that change. */
	readonly apply: (data: T, random: SeededRandom) => T;
}

/** The data of a kind of game, and how play changes them. The same seed gives the same play. */
export interface Workload<T = object> {
	readonly start: (random: SeededRandom) => T;
	/** Returns the actions of the player with index `seat`, from 0, on a server with `players` players. */
	readonly actions: (seat: number, players: number) => ReadonlyArray<Action<T>>;
}

interface Wallet {
	readonly coins: number;
}

/** Hides the type of the data: callers only hand a workload what it has made. */
function workload<T>(start: Workload<T>["start"], actions: Workload<T>["actions"]): Workload {
	return { start, actions } as unknown as Workload;
}

function every<T>(everySeconds: number, change: (data: T, random: SeededRandom) => Partial<T>): Action<T> {
	return { everySeconds, apply: (data, random) => ({ ...data, ...change(data, random) }) };
}

function earn<T extends Wallet>(everySeconds: number): Action<T> {
	return { everySeconds, apply: (data, random) => ({ ...data, coins: data.coins + random.integer(1, 50) }) };
}

function listOf<T extends defined>(count: number, make: (index: number) => T): Array<T> {
	return table.create(count, 0).map((_, index) => make(index));
}

function anyIndex(list: ReadonlyArray<defined>, random: SeededRandom): number {
	return random.integer(0, list.size() - 1);
}

function changeOne<T extends defined>(list: ReadonlyArray<T>, random: SeededRandom, change: (item: T) => T): Array<T> {
	const copy = table.clone(list as Array<T>);
	const index = anyIndex(list, random);
	copy[index] = change(copy[index]);
	return copy;
}

function removeOne<T extends defined>(list: ReadonlyArray<T>, random: SeededRandom): Array<T> {
	const copy = table.clone(list as Array<T>);
	copy.remove(anyIndex(list, random));
	return copy;
}

function hex(random: SeededRandom): string {
	return string.format("%08x", random.integer(0, 0x7fffffff));
}

/** Returns an id shaped like a GUID, in four draws where `SeededRandom.guid` takes 31. */
function guid(random: SeededRandom): string {
	const [a, b] = [hex(random), hex(random)];
	return `${hex(random)}-${a.sub(1, 4)}-${a.sub(5)}-${b.sub(1, 4)}-${b.sub(5)}${hex(random)}`;
}

/** The smallest workload: each player earns coins four times a second. */
export const coinCounter = workload(
	() => ({ coins: 0 }),
	() => [earn(0.25)],
);

const obby = workload(
	() => ({ coins: 0, seconds: 0, deaths: 0, stage: 1 }),
	() => [
		every(1, ({ seconds }) => ({ seconds: seconds + 1 })),
		every(12, ({ deaths }) => ({ deaths: deaths + 1 })),
		every(25, ({ stage }) => ({ stage: stage + 1 })),
	],
);

export interface Pet {
	readonly kind: string;
	readonly level: number;
	readonly xp: number;
	readonly rarity: number;
	readonly locked: boolean;
}

export interface PetData extends Wallet {
	readonly pets: Map<string, Pet>;
	readonly equipped: ReadonlyArray<string>;
}

const PETS = 200;
const PET_KINDS = ["Golden Dragon", "Shadow Cat", "Frost Penguin", "Lava Hound"];

export function newPet(random: SeededRandom): Pet {
	const kind = PET_KINDS[anyIndex(PET_KINDS, random)];
	return { kind, level: 1, xp: 0, rarity: random.integer(1, 9), locked: false };
}

function startPets(random: SeededRandom): PetData {
	const ids = listOf(PETS, () => guid(random));
	const pets = new Map(ids.map((id) => [id, newPet(random)] as const));
	return { coins: 0, pets, equipped: listOf(4, (index) => ids[index]) };
}

function hatch(everySeconds: number, count: number): Action<PetData> {
	return every(everySeconds, (data, random) => {
		const pets = table.clone(data.pets);
		for (let egg = 0; egg < count; egg++) pets.set(guid(random), newPet(random));
		return { pets };
	});
}

const trainPets = every<PetData>(5, (data, random) => {
	const pets = table.clone(data.pets);
	for (const id of data.equipped) pets.set(id, { ...pets.get(id)!, xp: pets.get(id)!.xp + random.integer(1, 20) });
	return { pets };
});

/** Deletes the most common pets. */
const bulkDelete = every<PetData>(60, (data) => {
	const pets = table.clone(data.pets);
	let surplus = pets.size() - PETS;
	for (let rarity = 1; surplus > 0; rarity++) {
		for (const [id, pet] of data.pets) {
			if (surplus === 0 || pet.rarity !== rarity || data.equipped.includes(id)) continue;
			pets.delete(id);
			surplus -= 1;
		}
	}
	return { pets };
});

const busyPets: ReadonlyArray<Action<PetData>> = [earn(0.1), hatch(3, 3), trainPets, bulkDelete];

interface Item {
	readonly id: string;
	readonly kind: string;
	readonly count: number;
	readonly wear: number;
}

interface RpgData extends Wallet {
	readonly xp: number;
	readonly position: ReadonlyArray<number>;
	readonly items: ReadonlyArray<Item>;
	readonly quests: ReadonlyArray<{ readonly name: string; readonly progress: number; readonly done: boolean }>;
}

function newItem(random: SeededRandom): Item {
	return { id: guid(random), kind: `Iron Sword ${random.integer(1, 99)}`, count: 1, wear: 0 };
}

const rpg = workload<RpgData>(
	(random) => ({
		coins: 0,
		xp: 0,
		position: [0, 0, 0],
		items: listOf(150, () => newItem(random)),
		quests: listOf(40, (index) => ({ name: `Quest ${index}`, progress: 0, done: false })),
	}),
	() => [
		every(4, ({ xp, coins, quests, items }, random) => ({
			xp: xp + random.integer(5, 40),
			coins: coins + random.integer(1, 20),
			quests: changeOne(quests, random, (quest) => ({ ...quest, progress: quest.progress + 1 })),
			items: changeOne(items, random, (item) => ({ ...item, wear: item.wear + 1 })),
		})),
		every(5, (_, random) => ({ position: listOf(3, () => random.integer(-9999, 9999) / 10) })),
		every(15, ({ items }, random) => ({ items: [...removeOne(items, random), newItem(random)] })),
		every(20, ({ items }, random) => ({
			items: changeOne(items, random, (item) => ({ ...item, count: item.count + 1 })),
		})),
		every(180, ({ items }) => ({ items: [...items].sort((a, b) => a.id < b.id) })),
	],
);

interface Plot<T> extends Wallet {
	readonly plot: T;
}

function spot(random: SeededRandom): object {
	return { x: random.integer(-500, 500), z: random.integer(-500, 500), turn: 90 * random.integer(0, 3) };
}

export function newBuilding(random: SeededRandom): object {
	return { kind: `Conveyor${random.integer(10, 99)}`, y: 0, color: random.integer(1, 999), ...spot(random) };
}

const tycoon = workload<Plot<ReadonlyArray<object>>>(
	(random) => ({ coins: 0, plot: listOf(2000, () => newBuilding(random)) }),
	() => [
		earn(1),
		every(10, ({ plot }, random) => ({
			plot: [...changeOne(plot, random, (building) => ({ ...building, ...spot(random) })), newBuilding(random)],
		})),
		every(20, ({ plot }, random) => ({ plot: removeOne(plot, random) })),
	],
);

/** Returns a random text of about `bytes` bytes. */
export function randomText(bytes: number, random: SeededRandom): string {
	return listOf(math.ceil(bytes / 8), () => hex(random)).join("");
}

/** Returns the text with 8 bytes overwritten somewhere. */
export function editText(text: string, random: SeededRandom): string {
	const at = random.integer(0, text.size() - 8);
	return text.sub(1, at) + hex(random) + text.sub(at + 9);
}

const tycoonString = workload<Plot<string>>(
	(random) => ({ coins: 0, plot: randomText(40_000, random) }),
	() => [earn(1), every(4, ({ plot }, random) => ({ plot: editText(plot, random) }))],
);

const tycoonBuffer = workload<Plot<buffer>>(
	(random) => ({ coins: 0, plot: buffer.fromstring(randomText(16_000, random)) }),
	() => [
		earn(1),
		every(4, ({ plot }, random) => ({ plot: buffer.fromstring(editText(buffer.tostring(plot), random)) })),
	],
);

interface Crop {
	readonly crop: string;
	/** The time at which the plant is ripe, or the seconds until then. */
	readonly ripe: number;
	readonly watered: boolean;
	readonly quality: number;
}

type Farm = Plot<ReadonlyArray<Crop>>;

function farm(epoch: number, more: ReadonlyArray<Action<Farm>>): Workload {
	const plant = (random: SeededRandom): Crop => ({
		crop: `Pumpkin${random.integer(10, 99)}`,
		ripe: epoch + random.integer(1000, 9000),
		watered: random.chance(0.5),
		quality: random.integer(1, 5),
	});
	return workload<Farm>(
		(random) => ({ coins: 0, plot: listOf(200, () => plant(random)) }),
		() => [every(3, ({ plot }, random) => ({ plot: changeOne(plot, random, () => plant(random)) })), ...more],
	);
}

/** Returns a workload that replaces all players' loot in one frame. `bytes` is the total for the server. */
function rounds(everySeconds: number, bytes: number): Workload {
	const deal = (players: number): Action<Wallet & { readonly loot: Map<string, string> }> =>
		every(everySeconds, (_, random) => ({
			loot: new Map(listOf(math.floor(bytes / players / 400), () => [hex(random), hex(random).rep(48)] as const)),
		}));
	return workload(
		() => ({ coins: 0, loot: new Map<string, string>() }),
		(_, players) => [earn(1), { ...deal(players), together: true }],
	);
}

/** The workloads by name. docs/internals/benchmarks.md describes them. */
export const workloads = {
	obby,
	petsCalm: workload(startPets, () => [earn(1), hatch(30, 1), trainPets]),
	petsMixed: workload(startPets, (seat) => (seat % 4 === 0 ? busyPets : [earn(1)])),
	pets: workload(startPets, () => busyPets),
	rpg,
	tycoon,
	tycoonString,
	tycoonBuffer,
	farmStamps: farm(1_767_225_600, []),
	farm: farm(0, [every(5, ({ plot }) => ({ plot: plot.map((crop) => ({ ...crop, ripe: crop.ripe - 5 })) }))]),
	burst: rounds(20, 120_000),
	oversize: rounds(5, 300_000),
} as const;

export type WorkloadName = keyof typeof workloads;
