import { World } from "../../../kit/cloud/world";
import { EscrowOutcome, Result } from "../../../src";
import { ShardData } from "../../../src/escrow/shards";
import { requestsIn } from "../../../src/record/openRequests";
import { StoredRecord } from "../../../src/record/types";
import { Counter, START_COINS, SWORD_PRICE, Wallet } from "./bazaar";

/** Returns the status of an escrow's `run`, or the type of its error. */
export function statusOf(result: Result<EscrowOutcome<unknown>>): string {
	return result.success ? result.value.status : result.error.type;
}

/** Returns the serial numbers that the shards have sold, sorted. */
export function soldSerials(world: World, shards: number): Array<number> {
	const serials = new Array<number>();
	for (const shard of $range(1, shards)) {
		const data = world.store("CKStock").get<StoredRecord>(`Sword/${shard}`)?.Data as ShardData | undefined;
		for (const index of $range(0, (data?.Sold ?? 0) - 1)) serials.push(shard + index * shards);
	}
	return serials.sort((a, b) => a < b);
}

/** Returns true if a player's record has an open request. */
export function hasOpenRequest(world: World, user: number): boolean {
	return requestsIn(world.store("Players").get<StoredRecord>(`Player_${user}`)?.Data) !== undefined;
}

/** The final state of a game, once all requests are settled. */
export interface Books {
	readonly wallets: ReadonlyArray<Readonly<Wallet>>;
	readonly counters: ReadonlyArray<Counter>;
	readonly sold: ReadonlyArray<number>;
	readonly count: number;
	/** The items that must exist. */
	readonly items: ReadonlyArray<string>;
	/** The status that `run` returned for each tag. The sword's tags begin with `s`. */
	readonly told: ReadonlyMap<string, string>;
}

/** Returns the problems in the final state: anything oversold, lost or duplicated, and any false result. */
export function problemsIn({ wallets, counters, sold, count, items, told }: Books): Array<string> {
	const problems = new Array<string>();
	const same = (what: string, found: unknown, wanted: unknown): void => {
		if (found !== wanted) problems.push(`${what}: ${found}, not ${wanted}`);
	};
	let coins = sold.size() * SWORD_PRICE;
	const [found, serials, log, served] = [new Array<string>(), new Array<number>(), new Map(), new Map()] as const;
	for (const wallet of wallets) {
		coins += wallet.coins;
		for (const item of wallet.items) found.push(item);
		for (const serial of wallet.serials) serials.push(serial);
		for (const [tag, steps] of pairs(wallet.log)) log.set(tag, steps);
	}
	for (const counter of counters) {
		coins += counter.coins;
		for (const [item] of pairs(counter.lots)) found.push(item);
		for (const [tag, times] of pairs(counter.served)) served.set(tag, times);
	}
	same("the coins", coins, wallets.size() * START_COINS);
	same("the items", found.sort().join(), [...items].sort().join());
	same("the serials", serials.sort((a, b) => a < b).join(), sold.join());
	if (sold.some((serial) => serial > count)) problems.push(`more than ${count} are sold`);
	for (const [tag, steps] of log) {
		if (steps !== "tg" && steps !== "tr") problems.push(`request ${tag} has the steps ${steps}`);
		else if ((tag as string).sub(1, 1) !== "s")
			same(`times that ${tag} (${steps}) was served`, served.get(tag), steps === "tg" ? 1 : undefined);
	}
	for (const [tag] of served) same(`the steps of ${tag}, which was served`, log.get(tag), "tg");
	for (const [tag, status] of told) {
		if (status !== "undecided")
			same(`whether ${tag} (${status}) is given`, log.get(tag) === "tg", status === "committed");
		if (!["committed", "refused", "aborted", "undecided"].includes(status))
			same(`the steps of ${tag} (${status})`, log.get(tag), undefined);
	}
	return problems;
}
