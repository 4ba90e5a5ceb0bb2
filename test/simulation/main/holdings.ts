import { BulkData } from "./bulkData";

/** The data of every record in the main game. Only deposits, operations and messages change it. */
export interface Holdings {
	/** The ids of its deposits, in the order in which they were applied. A deposit is an edit of a single record. */
	readonly deposits: ReadonlyArray<number>;
	/** The ids of the trades, transactions and purchases that have changed it, in order. */
	readonly operations: ReadonlyArray<number>;
	readonly coins: number;
	/** Its items, each named by the id of the deposit that created it. An item is in one record at a time. */
	readonly items: ReadonlyArray<number>;
	/** The ids of the messages ("letters") that it has received, in order. */
	readonly letters: ReadonlyArray<number>;
	/** The wallet's large values, which exist only in games with bulky data. */
	readonly belongings?: BulkData;
}

export const NEW_WALLET: Holdings = { deposits: [], operations: [], coins: 100, items: [], letters: [] };
export const NEW_GUILD: Holdings = { deposits: [], operations: [], coins: 0, items: [], letters: [] };

/** What a deposit adds. */
export interface Gift {
	readonly coins: number;
	/** True if the deposit creates an item, which gets the deposit's id. */
	readonly hasItem: boolean;
}

/** Returns the holdings with one more deposit. Pure. */
export function deposited(data: Holdings, id: number, { coins, hasItem }: Gift): Holdings {
	return {
		...data,
		deposits: [...data.deposits, id],
		coins: data.coins + coins,
		items: hasItem ? [...data.items, id] : data.items,
	};
}

/**
 * Returns the participants' holdings after operation `id`: the first pays a coin to each of the others, and each passes
 * its first item to the next. Pure.
 */
export function handedRound(all: ReadonlyArray<Holdings>, id: number): ReadonlyArray<Holdings> {
	const others = all.size() - 1;
	return all.map((data, index) => {
		const before = all[(index + others) % all.size()];
		const kept = data.items.filter((_, place) => place > 0);
		return {
			...data,
			operations: [...data.operations, id],
			coins: index === 0 ? data.coins - others : data.coins + 1,
			items: before.items.isEmpty() ? kept : [...kept, before.items[0]],
		};
	});
}
