import { SeededRandom } from "../../kit/cloud/random";
import { newBuilding, newPet } from "../../scenarios/cases/workloads";

/** The data of the workloads `pets` and `tycoon`. */
export interface BusyData {
	coins: number;
	pets?: Map<string, ReturnType<typeof newPet>>;
	equipped?: Array<string>;
	plot?: Array<object>;
}

/** Hears of each changed entry, for a game that has to send it to the client itself. Indexes count from 0. */
export type Tell = (action: "set" | "remove", field: "pets" | "plot", key: string | number, value?: object) => void;

export const tellNobody: Tell = () => {};

/** One player's data, whatever library keeps them. Nothing yields. */
export interface Purse {
	readonly earn: (coins: number) => void;
	/** `change` writes to the pets or the plot, but not to a table inside of them. */
	readonly change: (change: (data: BusyData, tell: Tell) => void) => void;
}

/** A game on one library, written as its manual shows. Each server has its own copy. */
export type BusyGame = (onReady: (player: Player, purse: Purse) => void) => void;

type Chore = readonly [everySeconds: number, change: (data: BusyData, tell: Tell, random: SeededRandom) => void];

const PETS = 200;
const EARN_SECONDS = 0.1;

function hatch({ pets }: BusyData, tell: Tell, random: SeededRandom): void {
	for (let egg = 0; egg < 3; egg++) {
		const id = `pet ${random.fraction()}`;
		pets!.set(id, newPet(random));
		tell("set", "pets", id, pets!.get(id));
	}
}

function train({ pets, equipped }: BusyData, tell: Tell): void {
	for (const id of equipped!) {
		pets!.set(id, { ...pets!.get(id)!, xp: pets!.get(id)!.xp + 10 });
		tell("set", "pets", id, pets!.get(id));
	}
}

function bulkDelete({ pets, equipped }: BusyData, tell: Tell): void {
	let surplus = pets!.size() - PETS;
	for (const [id] of pets!) {
		if (equipped!.includes(id) || surplus-- <= 0) continue;
		pets!.delete(id);
		tell("remove", "pets", id);
	}
}

function build({ plot }: BusyData, tell: Tell, random: SeededRandom): void {
	const index = random.integer(0, plot!.size() - 1);
	plot![index] = { ...plot![index], x: random.integer(-500, 500) };
	tell("set", "plot", index, plot![index]);
	const last = plot!.push(newBuilding(random)) - 1;
	tell("set", "plot", last, plot![last]);
}

function demolish({ plot }: BusyData, tell: Tell, random: SeededRandom): void {
	const index = random.integer(0, plot!.size() - 1);
	plot!.remove(index);
	tell("remove", "plot", index);
}

const CHORES: Readonly<Record<"pets" | "tycoon", ReadonlyArray<Chore>>> = {
	pets: [
		[3, hatch],
		[5, train],
		[60, bulkDelete],
	],
	tycoon: [
		[10, build],
		[20, demolish],
	],
};

export type BusyWorkload = keyof typeof CHORES;

/** A player earns coins ten times a second, and does the rest of the workload in place. Yields for good. */
export function keepBusy(purse: Purse, workload: BusyWorkload, random: SeededRandom, pause: typeof task.wait): void {
	const chores = CHORES[workload].map(([everySeconds, change]) => ({
		period: math.round(everySeconds / EARN_SECONDS),
		change: (data: BusyData, tell: Tell): void => change(data, tell, random),
	}));
	for (let turn = random.integer(0, 600); ; turn++) {
		purse.earn(10);
		for (const { period, change } of chores) if (turn % period === 0) purse.change(change);
		pause(EARN_SECONDS);
	}
}
