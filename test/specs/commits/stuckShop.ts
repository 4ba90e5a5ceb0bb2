import { Fault } from "../../../kit/cloud/faults";
import { ANN, BOB, CAT, keyOf, Kind, petOf, PetShop } from "./petShop";

/** A commit gets stuck. Bob gives his new pet to Cat and earns a coin, and the backlog passes it. */
export function getStuck(shop: PetShop, kind: Kind = "trade", where: Partial<Fault> = {}) {
	const outage = shop.outage(where);
	const commit = shop.begin(kind);
	shop.give(BOB, CAT, petOf(kind));
	shop.pay(BOB);
	shop.world.wait(8);
	return { outage, commit };
}

/** A trade gives up before any edit, and its abort gets stuck. Then Ann gives her pet to Cat, and Bob earns a coin. */
export function getStuckUndoing(shop: PetShop, effect: Fault["effect"]) {
	const outages = [shop.outage({ key: keyOf(BOB), effect })];
	const commit = shop.begin("trade");
	shop.world.wait(2);
	outages.push(shop.outage({ effect }));
	shop.world.waitUntil(() => !shop.of(ANN).data.pets.isEmpty(), 120);
	shop.give(ANN, CAT);
	shop.pay(BOB);
	shop.world.wait(8);
	return { outages, commit };
}

export const ENDS = ["crash", "close"] as const;

export function finish(shop: PetShop, how: (typeof ENDS)[number]): void {
	if (how === "crash") shop.server.crash();
	else shop.desert();
}

/** Returns who has the pet, and Bob's coins. */
export function state(other: PetShop, kind: Kind = "trade"): string {
	return `${other.owners(petOf(kind))} ${other.of(BOB).data.coins}`;
}

export const WHOLE = `${CAT} 1`;
