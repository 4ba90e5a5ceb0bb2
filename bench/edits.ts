import { DataDriver, Draft, EditPath, Profile } from "../src";
import { Mirror } from "../src/dropIn/scans/mirror";
import { OpenProfile } from "../src/session/openProfile";
import { simulate } from "../kit/cloud/simulate";
import { Cell, Row } from "./cell";
import { CpuClock } from "./cpu";

interface Pet {
	readonly id: string;
	readonly kind: string;
	readonly level: number;
	readonly locked: boolean;
}

interface Data {
	readonly coins: number;
	readonly pets: ReadonlyArray<Pet>;
}

/** One change, written both ways. Two turns in a row leave the size as it was. */
interface Change {
	readonly title: string;
	readonly path: EditPath;
	readonly edit: (data: Draft<Data>) => unknown;
	readonly update: (data: Data) => Data;
}

const POINTS = ["10 KB", "100 KB", "1 MB"];
/** A pet takes about 60 bytes as JSON. */
const PET_COUNTS = [166, 1666, 16666];
const ROUNDS = 15;

const petOf = (index: number): Pet => ({
	id: `p${1000000 + index}`,
	kind: `Dragon ${index % 97}`,
	level: 1,
	locked: false,
});

/** Sells the first pet, so that all others move, or adds one. */
function sellOrHatch(pets: Array<Pet>): void {
	if (pets.size() % 2 === 0) pets.shift();
	else pets.push(petOf(0));
}

function withPets(data: Data, change: (pets: Array<Pet>) => unknown): Data {
	const pets = table.clone(data.pets as Array<Pet>);
	change(pets);
	return { ...data, pets };
}

const CHANGES: ReadonlyArray<Change> = [
	{ title: "A coin", path: [], edit: (data) => data.coins++, update: (data) => ({ ...data, coins: data.coins + 1 }) },
	{
		title: "A pet's level",
		path: ["pets", 7],
		edit: (data) => data.pets[7].level++,
		update: (data) => withPets(data, (pets) => (pets[7] = { ...pets[7], level: pets[7].level + 1 })),
	},
	{
		title: "A pet sold or added",
		path: ["pets"],
		edit: (data) => sellOrHatch(data.pets),
		update: (data) => withPets(data, sellOrHatch),
	},
];

/** The usual one. With `table.clone` it would be quicker, also because it would leave its garbage to the next caller. */
function deepCopy(value: object): object {
	const copy = new Map<defined, unknown>();
	for (const [key, child] of value as Map<defined, unknown>)
		copy.set(key, typeIs(child, "table") ? deepCopy(child) : child);
	return copy;
}

type Action = (profile: Profile<Data>) => unknown;

/** Each row is the time of one action, in times of another. */
const COMPARISONS = new Array<{ readonly title: string; readonly action: Action; readonly unit: Action }>();
for (const { title, path, edit, update } of CHANGES) {
	COMPARISONS.push(
		{
			title: `${title}: edit, in deep copies`,
			action: (profile) => profile.edit(edit).unwrap(),
			unit: (profile) => deepCopy(profile.data),
		},
		{
			title: `${title}: edit with a path, in equal updates`,
			action: (profile) => profile.edit(edit, path).unwrap(),
			unit: (profile) => profile.update(update).unwrap(),
		},
	);
}

const coinByUpdate: Action = (profile) => profile.update(CHANGES[0].update).unwrap();
COMPARISONS.push(
	{
		title: "A coin: increment, in equal updates",
		action: (profile) => profile.increment("coins", 1).unwrap(),
		unit: coinByUpdate,
	},
	{
		title: "A coin: set, in equal updates",
		action: (profile) => profile.set("coins", profile.data.coins + 1).unwrap(),
		unit: coinByUpdate,
	},
);

/** A scan of `Baton.ProfileStore` after `change`, with the gate's check. */
function scanAfter(change: (data: Draft<Data>) => unknown): Action {
	const scans = new Map<Profile<Data>, () => unknown>();
	return (profile) => {
		if (!scans.has(profile)) {
			const { gate } = OpenProfile.commitsOf(profile)!.context;
			const mirror = new Mirror(
				profile.data,
				(data, before) => gate.validate("", data, before).success,
				() => {},
			);
			const live = mirror.open() as Draft<Data>;
			scans.clear();
			scans.set(profile, () => {
				change(live);
				mirror.scan(live);
			});
		}
		scans.get(profile)!();
	};
}

for (const { title, edit } of CHANGES) {
	COMPARISONS.push({
		title: `${title}: scan of Baton.ProfileStore, in deep copies`,
		action: scanAfter(edit),
		unit: (profile) => deepCopy(profile.data),
	});
}

export const editRows: ReadonlyArray<Row> = COMPARISONS.map(({ title }, index) => ({
	id: `cpu-${title.sub(1, 6) === "A coin" ? "coin" : "edit"}-${index}`,
	part: "cpu",
	title,
	points: POINTS,
}));

/** The median of short rounds in which both take turns, so that a busy machine slows both alike. */
function ratioOf(profile: Profile<Data>, action: Action, unit: Action, clock: CpuClock): number {
	const secondsOf = (run: Action, times: number): number => {
		const [heap, since] = [gcinfo(), clock()];
		for (const _ of $range(1, times)) run(profile);
		const seconds = clock() - since;
		// Lets the collector catch up with what `table.clone` has left, so that the next round does not pay for it.
		for (const _ of $range(1, 4 * (gcinfo() - heap))) table.create(0);
		return seconds;
	};
	let times = 2;
	while (math.min(secondsOf(unit, times), secondsOf(unit, times)) < 0.0003) times *= 2;
	const ratios = table.create(ROUNDS, 0).map(() => secondsOf(action, times) / secondsOf(unit, times));
	return ratios.sort()[ROUNDS.idiv(2)];
}

/** Measures `edit` on coins and one list of pets. Only the first of `libraries`, Baton, has it. */
export function measureEdits(clock: CpuClock, libraries: ReadonlyArray<string>, emit: (cell: Cell) => void): void {
	const figures = COMPARISONS.map(() => new Array<string>());
	for (const count of PET_COUNTS) {
		simulate({ switches: { limits: false } }, (world) => {
			const server = world.startServer();
			server.run(() => {
				const defaults = { coins: 0, pets: table.create(count, 0).map((_, index) => petOf(index)) };
				const driver = new DataDriver<Data>({ name: "Edits", defaults, platform: server.platform });
				driver.load(1).unwrap().release().unwrap();
				// Data as a store returns them, not the defaults.
				const profile = driver.load(1).unwrap();
				COMPARISONS.forEach(({ action, unit }, index) =>
					figures[index].push("%.1f".format(ratioOf(profile, action, unit, clock))),
				);
			});
		});
	}
	editRows.forEach(({ id }, index) => {
		for (const library of libraries)
			emit({ row: id, library, text: library === libraries[0] ? figures[index].join(" / ") : "no edit" });
	});
}
