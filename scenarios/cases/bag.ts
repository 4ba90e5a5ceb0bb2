/** A player's inventory: items by id, grouped into sections. */
export type Bag = Readonly<Record<string, Readonly<Record<string, Thing>>>>;

/** One item of an inventory. */
export interface Thing {
	readonly name: string;
	readonly level: number;
	readonly bound: boolean;
}

/** Returns the inventory with one item a level higher. Unchanged tables are shared. */
export function levelUp(bag: Bag, section: string, item: string): Bag {
	const things = bag[section];
	const thing = things[item];
	return { ...bag, [section]: { ...things, [item]: { ...thing, level: thing.level + 1 } } };
}
