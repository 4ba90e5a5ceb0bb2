import { SeededRandom } from "../../kit/cloud/random";
import { TransferKind } from "./figures";

export const KINDS: ReadonlyArray<TransferKind> = ["currency", "item", "stack", "field"];
const STACKS = 20;
const GIFTS = 3;

export type Totals = Record<TransferKind, number>;
export const noTotals = (): Totals => ({ currency: 0, item: 0, stack: 0, field: 0 });

/** An item that changes hands. It lies among the workload's items. `worth` is random, so that no two splits cancel. */
interface Gift {
	readonly worth: number;
	charge: number;
}

type Items = Map<defined, Partial<Gift>>;

/** The parts of a workload's `Data` that transfers change. Each workload has one of the three large tables. */
export interface Goods {
	gems?: number;
	bag?: Array<{ count: number }>;
	readonly pets?: Items;
	readonly items?: Items;
	readonly plot?: Items;
}

const itemsOf = ({ pets, items, plot }: Goods): Items => pets ?? items ?? plot!;

/** Makes transfers between profiles by changing their `Data` in place. No method yields. */
export class Holder {
	/** The profile's gifts and their keys. In a list, they are the last elements, in this order. */
	private readonly gifts = new Array<{ readonly key: defined; readonly gift: Gift }>();

	/** Adds a bag and a few gifts to `data`. */
	public constructor(
		private readonly data: Goods,
		random: SeededRandom,
	) {
		data.gems = 0;
		data.bag = table.create(STACKS, 0).map(() => ({ count: 0 }));
		for (const _ of $range(1, GIFTS)) this.put({ worth: random.integer(1, 1e9), charge: 0 });
	}

	/** Adds what `data` holds to `totals`, times `factor`. */
	public static count(data: Goods, totals: Totals, factor: number): void {
		totals.currency += factor * (data.gems ?? 0);
		for (const { count } of data.bag ?? []) totals.stack += factor * count;
		for (const [, { worth = 0, charge = 0 }] of itemsOf(data)) {
			totals.item += factor * worth;
			totals.field += factor * charge;
		}
	}

	/** Moves `amount`, or one item, to another holder. Each holder keeps one gift, so that it has a field to change. */
	public give(kind: TransferKind, to: Holder, amount: number): void {
		if (kind === "item") {
			if (this.gifts.size() > 1) to.put(this.take());
			return;
		}
		this.add(kind, -amount);
		to.add(kind, amount);
	}

	/** Runs `change` with the gifts taken out, since the workload would move or delete them like its own items. */
	public withoutGifts(change: () => void): void {
		const taken = new Array<Gift>();
		while (!this.gifts.isEmpty()) taken.unshift(this.take());
		change();
		for (const gift of taken) this.put(gift);
	}

	private add(kind: TransferKind, amount: number): void {
		if (kind === "currency") this.data.gems! += amount;
		else if (kind === "stack") this.data.bag![math.abs(amount) % STACKS].count += amount;
		else this.gifts[0].gift.charge += amount;
	}

	private put(gift: Gift): void {
		const items = itemsOf(this.data);
		const key = items.has(1) ? (items as unknown as Array<Gift>).size() + 1 : `gift${gift.worth}`;
		items.set(key, gift);
		this.gifts.push({ key, gift });
	}

	private take(): Gift {
		const { key, gift } = this.gifts.pop()!;
		itemsOf(this.data).delete(key);
		return gift;
	}
}
