import { simulate } from "../../../kit/cloud/simulate";
import { World, WorldOptions } from "../../../kit/cloud/world";
import { StoreProfile } from "../../../src/dropIn/storeTypes";
import { Lobby } from "./lobby";
import { Data } from "./programs";

export type Profile = StoreProfile<Data>;

export interface Market {
	readonly lobby: Lobby;
	readonly world: World;
	readonly ann: Profile;
	readonly bob: Profile;
	/** Runs a trade between Ann and Bob, and returns its result as text. */
	readonly trade: (change?: () => defined | void) => string;
	/** Ann sells her pet to Bob for his 100 coins. */
	readonly sell: () => boolean;
}

export function play(body: (market: Market) => void, seed = 1, switches?: WorldOptions["switches"]): void {
	simulate({ seed, switches, profile: "live", maxSeconds: 5000 }, (world) => {
		const lobby = new Lobby(world);
		const [ann, bob] = [lobby.start("a"), lobby.start("b")];
		ann.Data.pets.push({ level: 7 });
		bob.Data.coins = 100;
		lobby.save(ann);
		lobby.save(bob);
		const sell = () => {
			if (ann.Data.pets.isEmpty() || bob.Data.coins < 100) return false;
			bob.Data.pets.push(ann.Data.pets.pop()!);
			bob.Data.coins -= 100;
			ann.Data.coins += 100;
			return true;
		};
		const trade = (change: () => defined | void = sell) => {
			const [isStored, problem] = lobby.store.TradeAsync([ann, bob], change);
			return `${isStored} ${problem}`;
		};
		body({ lobby, world, ann, bob, trade, sell });
	});
}

export const textOf = (...all: Array<{ Data: Data }>) =>
	all.map(({ Data }) => `${Data.coins}/${Data.pets.size()}`).join(" ");
export const BEFORE = "0/1 100/0";
export const AFTER = "100/0 0/1";

/** Returns the data that a new server loads for `keys`. */
export function loaded(world: World, keys = ["a", "b"]): string {
	const fresh = new Lobby(world);
	return textOf(...keys.map((key) => fresh.start(key, { Cancel: () => false })));
}
