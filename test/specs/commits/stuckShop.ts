import { Fault } from "../../../kit/cloud/faults";
import { BOB, CAT, Kind, petOf, PetShop } from "./petShop";

/** A commit gets stuck. Bob gives his new pet to Cat and earns a coin, and the backlog passes it. */
export function getStuck(shop: PetShop, kind: Kind = "trade", where: Partial<Fault> = {}) {
	const outage = shop.outage(where);
	const commit = shop.begin(kind);
	shop.give(BOB, CAT, petOf(kind));
	shop.pay(BOB);
	shop.world.wait(8);
	return { outage, commit };
}

/** Who has the pet, and Bob's coins. */
export function state(other: PetShop, kind: Kind = "trade"): string {
	return `${other.owners(petOf(kind))} ${other.of(BOB).data.coins}`;
}

export const WHOLE = `${CAT} 1`;
