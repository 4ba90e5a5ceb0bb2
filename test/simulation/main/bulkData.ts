import { SeededRandom } from "../../../kit/cloud/random";
import { editText, randomText } from "../../../scenarios/cases/workloads";

interface Building {
	readonly id: number;
	readonly level: number;
	readonly sign: string;
}

/** The large part of a wallet: one value of each type that patches encode differently. */
export interface BulkData {
	readonly inventory: ReadonlyMap<string, string>;
	readonly buildings: ReadonlyArray<Building>;
	readonly text: string;
	readonly bytes: buffer;
}

/** The number of inventory slots, which is also the maximum number of buildings. */
const SLOTS = 6;

/** Returns a wallet's bulk data after deposit `id`, which changes up to `bulk` bytes of it. */
export function changed(before: BulkData | undefined, id: number, bulk: number, random: SeededRandom): BulkData {
	const filler = `${id},`.rep(math.ceil((bulk * random.fraction() ** 2) / 4));
	if (before === undefined) {
		const text = randomText(32, random).rep(random.integer(1, 10));
		return { inventory: new Map(), buildings: [], text, bytes: buffer.fromstring(text) };
	}
	const slot = random.integer(0, SLOTS - 1);
	const roll = random.fraction();
	if (roll < 0.1) return { ...before, bytes: buffer.fromstring(editText(buffer.tostring(before.bytes), random)) };
	if (roll < 0.2) return { ...before, text: `${editText(before.text, random)}${id}` };
	if (roll < 0.6) {
		const inventory = new Map([...before.inventory]);
		if (roll < 0.3) inventory.delete(`slot${slot}`);
		else inventory.set(`slot${slot}`, filler);
		return { ...before, inventory };
	}
	const buildings = [...before.buildings];
	const building = buildings[slot] as Building | undefined;
	if (building === undefined) buildings.insert(random.integer(0, buildings.size()), { id, level: 1, sign: filler });
	else if (roll < 0.8) buildings[slot] = { ...building, level: building.level + 1 };
	else if (roll < 0.9) buildings.push(buildings.remove(slot)!);
	else buildings.remove(slot);
	return { ...before, buildings };
}
