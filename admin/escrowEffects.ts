import { ok, recordIn, Result, ShardData, shardKey, STOCK_STORE, StoredRecord } from "../src/internal";
import { DeskStore } from "./deskStore";
import { openRequestsIn } from "./requests";
import { EscrowEffects, OpenRequest, Serials, TouchedRequest } from "./types";

/** One shard of a stock. `shards` is the stock's shard count, if its first shard records that. */
export interface Shard {
	readonly stock: string;
	readonly number: number;
	readonly shards?: number;
}

function unlessEmpty<T>(list: ReadonlyArray<T>): ReadonlyArray<T> | undefined {
	return list.size() > 0 ? list : undefined;
}

function shardDataOf(record: StoredRecord | undefined): Partial<ShardData> {
	return typeIs(record?.Data, "table") ? record.Data : {};
}

/** Which shard a key is; undefined for any other key. Yields. Errors: `roblox`. */
export function shardOf({ store }: DeskStore, key: string): Result<Shard | undefined> {
	const [stock, number] = key.match("^(.+)/(%d+)$") as LuaTuple<[string?, string?]>;
	if (store.name !== STOCK_STORE || stock === undefined) return ok(undefined);
	const first = store.readRetried(shardKey(stock, 1));
	if (!first.success) return first;
	return ok({ stock, number: tonumber(number)!, shards: shardDataOf(recordIn(first.value?.value)).Shards });
}

function repeatedSerials({ stock, number, shards }: Shard, sold = 0, soldAfter = 0): Serials | undefined {
	const count = sold - soldAfter;
	if (count <= 0) return undefined;
	if (shards === undefined) return { stock, count };
	return { stock, count, first: number + soldAfter * shards, last: number + (sold - 1) * shards, step: shards };
}

function requestsOnlyIn(record: StoredRecord | undefined, other: StoredRecord | undefined): Array<OpenRequest> {
	const others = openRequestsIn(other?.Data) ?? [];
	return (openRequestsIn(record?.Data) ?? []).filter(({ id }) => !others.some((each) => each.id === id));
}

function grantsOnlyIn(record: StoredRecord | undefined, other: StoredRecord | undefined): Array<string> {
	const ids = new Array<string>();
	for (const [id, answer] of pairs(record?.Meta.Escrow?.Answers ?? {})) {
		if (answer !== false && other?.Meta.Escrow?.Answers[id] === undefined) ids.push(id);
	}
	return ids.sort();
}

/** Returns the effects on escrows of replacing the data of `before` with that of `after`. Pure. */
export function effectsOf(
	before: StoredRecord | undefined,
	after: StoredRecord | undefined,
	shard?: Shard,
): EscrowEffects {
	return {
		droppedRequests: unlessEmpty(requestsOnlyIn(before, after)),
		reopenedRequests: unlessEmpty(requestsOnlyIn(after, before)),
		undoneGrants: unlessEmpty(grantsOnlyIn(before, after)),
		repeatedSerials: shard && repeatedSerials(shard, shardDataOf(before).Sold, shardDataOf(after).Sold),
	};
}

/** Returns the effects on escrows of deleting `records`. Pure. */
export function effectsOfErasing(records: ReadonlyArray<StoredRecord>): EscrowEffects {
	const [dropped, grants] = [new Array<OpenRequest>(), new Array<string>()];
	for (const record of records) {
		for (const request of requestsOnlyIn(record, undefined)) dropped.push(request);
		for (const id of grantsOnlyIn(record, undefined)) grants.push(id);
	}
	return { droppedRequests: unlessEmpty(dropped), undoneGrants: unlessEmpty(grants) };
}

/** Adds to each request the serial number that it was granted, unless a shard cannot be read. Yields. */
export function withSerials<E extends EscrowEffects>(desk: DeskStore, effects: E): E {
	const withSerial = (request: OpenRequest): TouchedRequest => {
		for (const shard of $range(1, request.shards ?? 0)) {
			const found = desk.stocks.readRetried(shardKey(request.key, shard));
			if (!found.success) break;
			const serial = recordIn(found.value?.value)?.Meta.Escrow?.Answers[request.id];
			if (typeIs(serial, "number")) return { ...request, serial };
		}
		return request;
	};
	return {
		...effects,
		droppedRequests: effects.droppedRequests?.map(withSerial),
		reopenedRequests: effects.reopenedRequests?.map(withSerial),
	};
}
