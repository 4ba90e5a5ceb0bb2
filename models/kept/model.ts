import type { Model, Move } from "../engine/model.ts";
import { inOneOrder } from "../engine/values.ts";
import { runnerMoves, startForwarding } from "./runners.ts";
import { type Budget, initialOf, type On, ORIGINAL, type World } from "./state.ts";
import { counts, land } from "./stores.ts";

/**
 * Models one message of a transaction on which later edits depend. If the recipient's record rejects the message, the
 * sender's record keeps it, and any server that finds it there forwards it.
 */
export function keptModel(on: On, budget: Budget): Model<World> {
	return {
		initial: initialOf(budget),
		moves: (world, move) => moves(on, world, move),
		tidy(world) {
			inOneOrder(world.late);
			inOneOrder(world.inbox);
		},
		judge,
	};
}

function moves(on: On, world: World, move: Move<World>): void {
	const { kept, markers } = world;
	world.late.forEach((write, index) =>
		move(`a late ${write.kind} ${write.tx} lands`, (next) => {
			next.late.splice(index, 1);
			land(on, next, write);
		}),
	);
	world.runners.forEach((_, place) => runnerMoves(on, world, move, place));

	if (kept !== undefined && world.budget.tries > 0 && (!on.bound || counts(world, { ...kept, tx: ORIGINAL }))) {
		move("a server meets the kept message", (next) => {
			next.budget.tries -= 1;
			startForwarding(on, next);
		});
	}

	world.inbox.forEach((letter, index) => {
		if (!counts(world, letter)) return;
		move(`the recipient takes the message of ${letter.tx}`, (next) => {
			next.inbox.splice(index, 1);
			next.arrived += 1;
		});
	});
	if (world.knowsId) move("the recipient's record forgets the id", (next) => (next.knowsId = undefined));

	const awaited = world.inbox.filter(({ isBound }) => isBound).map(({ tx }) => tx);
	if (kept?.isBound) awaited.push(ORIGINAL);
	for (const tx of awaited.filter((each) => markers[each] === undefined)) {
		move(`somebody has waited long enough, and aborts ${tx}`, (next) => land(on, next, { kind: "abort", tx }));
	}
}

/** Checks that a committed message arrives exactly once if all threads stop now and one more forwarding succeeds. */
function judge(world: World): string | undefined {
	const { kept, markers } = world;
	const delivered = world.arrived + world.inbox.filter((letter) => counts(world, letter)).length;
	if (!world.isCommitted) return delivered > 0 ? "a message arrives without its transaction" : undefined;
	const isDone = world.knowsId || (kept?.via !== undefined && markers[kept.via] === "committed");
	const isDue = kept !== undefined && counts(world, { ...kept, tx: ORIGINAL }) && !isDone;
	const total = delivered + (isDue ? 1 : 0);
	return total === 1 ? undefined : total === 0 ? "a message is lost" : "a message arrives twice";
}
