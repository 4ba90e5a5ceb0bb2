import type { Model, Move } from "../engine/model.ts";
import { canLand, otherServerMoves, storeMoves } from "./keys.ts";
import { load, sessionMoves } from "./sessions.ts";
import { type Account, type Budget, initialOf, type On, type World } from "./state.ts";

/** One player's escrow requests, the keys that decide them, and the servers that hold the player in turn. */
export function economyModel(on: On, budget: Budget): Model<World> {
	return {
		initial: initialOf(budget),
		moves: (world, move) => moves(on, world, move),
		tidy(world) {
			// By X6, a failed call's transform does not run again, so only its earlier result can still be stored.
			world.late = world.late.filter((call) => call.replies === undefined && (!on.over || canLand(world, call)));
		},
		judge,
		goal: {
			isReached: (world) => dataOf(world).every((data) => data.every(({ isOpen }) => !isOpen)),
			otherwise: "a request stays open for good",
		},
	};
}

function moves(on: On, world: World, move: Move<World>): void {
	for (const place of world.sessions.keys()) sessionMoves(on, world, move, place);
	for (const index of world.late.keys()) {
		// A late call may never finish, so reaching the goal must not depend on it.
		const byLuck: Move<World> = (label, change) => move(label, change);
		storeMoves(on, world, byLuck, "a late call", (of) => of.late[index]!);
	}
	if (world.sessions.length <= world.budget.successors) {
		move("another server loads the player", (next) => load(on, next, false));
		if (world.tail) move("another server loads the player with the tail", (next) => load(on, next, true));
	}
	for (const shard of world.keys.keys()) otherServerMoves(on, world, move, shard);
}

/** Returns the data that the invariants apply to: the record's, and the lock holder's. */
function dataOf({ record, sessions }: World): ReadonlyArray<ReadonlyArray<Account>> {
	return [record, sessions.at(-1)!.data];
}

function judgeAccount({ isPaid, isOpen, given, refunded }: Account, isGranted: boolean): string | undefined {
	if (given + refunded > Number(isPaid)) return "a request is settled twice";
	if (isGranted && !isPaid) return "a grant is not paid for";
	if (isGranted && refunded > 0) return "a granted request is refunded";
	if (!isGranted && given > 0) return "goods come from nowhere";
	return isPaid && !isOpen && given + refunded === 0 ? "a payment is lost" : undefined;
}

function judge(world: World): string | undefined {
	for (const [id, grants] of world.granted.entries()) {
		if (grants > 1) return "the key grants a request twice";
		if (world.told[id] === (grants === 1 ? "refund" : "give")) return "the game was told the wrong outcome";
		for (const data of dataOf(world)) {
			const violation = judgeAccount(data[id]!, grants === 1);
			if (violation !== undefined) return violation;
		}
	}
	return undefined;
}
