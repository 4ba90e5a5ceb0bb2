import { Change } from "./history";

/** The net change in one of a player's currencies or items. */
interface Gain {
	amount: number;
	readonly changes: Array<Change>;
}

export type Gains = ReadonlyMap<string, Gain>;

/** Sums changes into gains. A number outside lists is a currency. Anything else is an item, whatever its index. */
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

/** One player's gains between two samples. */
export interface Mover<Who> {
	readonly who: Who;
	readonly gains: Gains;
}

/** One player's side of a transfer. */
export interface Half<Who> {
	readonly who: Who;
	readonly changes: Array<Change>;
}

/** Sums of fractions differ in their last digits. */
function rounded(amount: number): number {
	return amount % 1 === 0 ? amount : math.round(amount * 1e6) / 1e6;
}

/** Detects transfers between players by matching one's loss with another's gain. */
export class Transfers<Who> {
	private readonly looks = new Array<ReadonlyArray<Mover<Who>>>();
	/** For each currency or item, the amounts that a player has gained while nobody lost any. */
	private readonly incomes = new Map<string, Set<number>>();

	/** Records one sample: the players of one server whose data has changed. */
	public note(movers: ReadonlyArray<Mover<Who>>): void {
		if (movers.size() > 1) this.looks.push(movers);
		for (const { gains } of movers) {
			for (const [thing, { amount }] of gains) {
				if (amount > 0 && movers.every((each) => (each.gains.get(thing)?.amount ?? 0) >= 0))
					this.incomes.set(thing, (this.incomes.get(thing) ?? new Set<number>()).add(rounded(amount)));
			}
		}
	}

	/** Returns the transfers. Everything that moved between two players in one sample counts as one. */
	public all(): ReadonlyArray<ReadonlyArray<Half<Who>>> {
		const gifts = new Array<ReadonlyArray<Half<Who>>>();
		for (const movers of this.looks) {
			const byPair = new Map<number, ReadonlyArray<Half<Who>>>();
			const taken = new Set<Gain>();
			// Match gains that look like income last, since they may belong to a bystander.
			for (const takesIncome of [false, true]) {
				movers.forEach((one, index) => {
					for (const place of $range(index + 1, movers.size() - 1)) {
						const [other, pair] = [movers[place], index * movers.size() + place];
						for (const [thing, own] of one.gains) {
							const others = other.gains.get(thing);
							if (others === undefined || taken.has(own) || taken.has(others)) continue;
							if (!this.isGift(thing, own.amount, others.amount, takesIncome)) continue;
							taken.add(own).add(others);
							const halves =
								byPair.get(pair) ?? [one, other].map(({ who }): Half<Who> => ({ who, changes: [] }));
							byPair.set(pair, halves);
							for (const change of own.changes) halves[0].changes.push(change);
							for (const change of others.changes) halves[1].changes.push(change);
						}
					}
				});
			}
			for (const [, halves] of byPair) gifts.push(halves);
		}
		return gifts;
	}

	/** Whether one has gained just what the other has lost, apart from what either may have earned meanwhile. */
	private isGift(thing: string, one: number, other: number, takesIncome: boolean): boolean {
		if (one * other >= 0) return false;
		const incomes = this.incomes.get(thing) ?? new Set<number>();
		const surplus = rounded(one + other);
		if (incomes.has(rounded(math.max(one, other)))) return takesIncome && surplus === 0;
		return (
			surplus === 0 || incomes.has(surplus) || [...incomes].some((each) => incomes.has(rounded(surplus - each)))
		);
	}
}
