import { Change } from "./history";

/** By how much a player's stock of one thing has changed. */
interface Gain {
	amount: number;
	readonly changes: Array<Change>;
}

export type Gains = ReadonlyMap<string, Gain>;

/** A number under a name is an amount. Anything else is an item, which is the same at any place of its list. */
export function gainsOf(changes: ReadonlyArray<Change>): Gains {
	const gains = new Map<string, Gain>();
	for (const change of changes) {
		const { path, states } = change.leaf;
		const place = path.map((key) => (typeIs(key, "number") ? "*" : tostring(key))).join("\n");
		const isInList = path.some((key) => typeIs(key, "number"));
		const count = (value: unknown, sign: number): void => {
			if (value === undefined) return;
			const isAmount = typeIs(value, "number") && !isInList;
			const thing = isAmount ? place : `${place}=${tostring(value)}`;
			const gain = gains.get(thing) ?? { amount: 0, changes: [] };
			gains.set(thing, gain);
			gain.amount += isAmount ? sign * value : sign;
			gain.changes.push(change);
		};
		count(states[change.index - 1].value, -1);
		count(states[change.index].value, 1);
	}
	return gains;
}

/** The changes by which a player has gained just what another has lost, or the other way round. */
export function halfOf(own: Gains, other: Gains): ReadonlyArray<Change> {
	const half = new Array<Change>();
	for (const [thing, { amount, changes }] of own) {
		if (amount !== 0 && other.get(thing)?.amount === -amount) for (const change of changes) half.push(change);
	}
	return half;
}
