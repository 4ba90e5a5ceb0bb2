import { DeepReadonly } from "../../../src/data/deepReadonly";
import { Act, Ledger } from "./ledger";
import { NEW_PURSE, Purse } from "./purse";

type Purses = ReadonlyMap<string, DeepReadonly<Purse>>;

/**
 * Checks the final data: each commit against its result, the total of coins, and that each pet is in one record. The
 * judge decides which plain edits may be missing.
 */
export function audit(ledger: Ledger, purses: Purses): void {
	let coins = 0;
	const pets = new Map<number, number>();
	const countPet = (pet: number | undefined, by: number): void => {
		if (pet !== undefined) pets.set(pet, (pets.get(pet) ?? 0) + by);
	};
	for (const [key, purse] of purses) {
		coins += purse.coins - purse.wages.size() - NEW_PURSE.coins;
		for (const pet of purse.pets) countPet(pet, 1);
		if (purse.coins < 0) ledger.breaks(`${key} has ${purse.coins} coins`);
	}
	for (const act of ledger.acts) {
		const kept = act.moves.filter(({ key }) => purses.get(key)!.acts.includes(act.id));
		if (act.isCommit && !judgeCommit(ledger, act, kept.size())) continue;
		for (const move of kept) {
			coins -= move.coins;
			countPet(move.gains, -1);
			countPet(move.loses, 1);
		}
	}
	if (coins !== 0) ledger.breaks(`${math.abs(coins)} coins ${coins > 0 ? "came from nowhere" : "have vanished"}`);
	for (const [pet, extra] of pets)
		if (extra !== 0) ledger.breaks(`pet ${pet} ${extra > 0 ? "is copied" : "has vanished"}`);
}

/** Checks that a commit is atomic and its result is true, with no exemptions. Returns whether all of it is stored. */
function judgeCommit(ledger: Ledger, { id, kind, moves, told }: Act, kept: number): boolean {
	if (told === "committed" && kept === 0) ledger.breaks(`${kind} ${id} was called committed, and is not stored`);
	if (told === "failed" && kept > 0) ledger.breaks(`${kind} ${id} was called failed, and is stored`);
	if (kept > 0 && kept < moves.size()) ledger.breaks(`half of ${kind} ${id} is stored`);
	return kept === moves.size();
}
