import { World } from "../cloud/world";
import { isRecord, requestsIn } from "./stored";

/** An escrow's payment that is neither answered nor refunded. */
export interface OpenRequest {
	readonly name: string;
	/** The store and key of the record that has it. */
	readonly place: string;
	/** The server that has last written that record. */
	readonly writer?: string;
}

/** The length of the hex timestamp at the start of a request's id. */
const TIME_DIGITS = 8;

/** The requests in all stores that have been open for at least `seconds`. */
export function openRequests(world: World, seconds: number): ReadonlyArray<OpenRequest> {
	const open = new Array<OpenRequest>();
	for (const { name, scope, keys } of world.dataStores.openedShelves()) {
		const store = world.store(name, scope);
		for (const key of store.keys()) {
			const value = store.get(key);
			if (!isRecord(value)) continue;
			for (const [id, { Name }] of pairs(requestsIn(value.Data))) {
				if (world.cloudTime() - (tonumber(id.sub(1, TIME_DIGITS), 16) ?? 0) < seconds) continue;
				open.push({ name: Name, place: `${name}/${key}`, writer: keys.get(key)?.live()?.writer });
			}
		}
	}
	return open;
}
