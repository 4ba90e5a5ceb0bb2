import type { Model, Move } from "../engine/model.ts";
import { inOneOrder } from "../engine/values.ts";
import { serverMoves } from "./server.ts";
import { type Budget, initialOf, type Running, type ServerBudget, type Setup, type World } from "./state.ts";
import { canLand, land } from "./stores.ts";
import { PLAYERS } from "./stories.ts";
import { takerMoves } from "./takers.ts";

/**
 * Models tails in the primary log. Server S hosts A and B, writes generations and saves, and crashes or logs a release.
 * Other servers take the locks. Not modelled: journals, migrations, and a running server whose primary log is closed.
 */
export function tailsModel(setup: Setup, budget: Partial<ServerBudget & Budget>): Model<World> {
	const isOver = ({ loaded }: World): boolean => !setup.story.hasMessage && PLAYERS.every((player) => loaded[player]);
	return {
		initial: initialOf(setup.story, budget),
		moves(world, move) {
			if (!isOver(world)) moves(setup, world, move);
		},
		tidy(world) {
			world.late = isOver(world) ? [] : inOneOrder(world.late.filter((write) => canLand(setup, world, write)));
		},
	};
}

function moves(setup: Setup, world: World, move: Move<World>): void {
	const { server, primary, budget } = world;
	world.late.forEach((write, index) => {
		const label = `a late ${write.kind}${"player" in write ? ` of ${write.player}` : ""} lands`;
		move(label, (next) => {
			next.late.splice(index, 1);
			land(setup, next, write);
		});
		if (budget.twice === 0) return;
		move(`${label}, and may land again`, (next) => {
			next.budget.twice -= 1;
			land(setup, next, write);
		});
	});
	if (budget.loss > 0 && primary !== undefined) {
		move("MemoryStore loses the primary log", (next) => {
			next.budget.loss -= 1;
			next.primary = undefined;
			next.logged = 0;
			next.isOneInstant = false;
		});
	}
	if (server !== undefined) serverMoves(setup, world as Running, move as Move<Running>);
	for (const player of PLAYERS) {
		const isWanted =
			!server || world.loads[player] || server.sessions[player].loggedRelease || primary?.loggedReleases[player];
		if (isWanted) takerMoves(setup, world, move, player);
	}
}
