import type { Model, Move } from "../engine/model.ts";
import { isSame } from "../engine/values.ts";
import { textOf } from "./flights.ts";
import { holderMoves } from "./holders.ts";
import { judge } from "./judge.ts";
import { land } from "./record.ts";
import { senderMoves } from "./senders.ts";
import { initialOf, type Setup, type World } from "./state.ts";

/**
 * Models one player's record and inbox, with all its writers: senders, the lock holder, and a server that takes over.
 * Not modelled: clocks, migrations, sizes, late acquisitions, and the ids of transactions.
 */
export function inboxModel(setup: Setup): Model<World> {
	return {
		initial: initialOf(setup),
		moves(world, move) {
			lateMoves(setup, world, move);
			operatorMoves(world, move);
			world.servers.forEach((_, server) => holderMoves(setup, world, move, server));
			world.senders.forEach((_, sender) => senderMoves(setup, world, move, sender));
		},
		judge: (world) => judge(setup, world),
	};
}

function lateMoves(setup: Setup, world: World, move: Move<World>): void {
	world.late.forEach((write, index) => {
		const label = `a late ${textOf(write)} lands`;
		move(label, (next) => {
			next.late.splice(index, 1);
			land(setup, next.record, { ...write });
		});
		if (world.budget.twice === 0) return;
		move(`${label}, and may land again`, (next) => {
			next.budget.twice -= 1;
			land(setup, next.record, { ...write });
		});
	});
}

function operatorMoves({ record, earlier, budget }: World, move: Move<World>): void {
	if (budget.revert === 0) return;
	if (earlier === undefined) {
		if (record.data.length > 0) move("the store keeps a version", (next) => (next.earlier = record));
	} else if (!isSame(earlier.lock, record.lock)) {
		move("an operator puts that version back", (next) => {
			next.budget.revert -= 1;
			next.record = { ...earlier, revert: "stands" };
			next.earlier = undefined;
			next.isReverted = true;
		});
	}
}
