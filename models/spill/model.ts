import type { Model, Move } from "../engine/model.ts";
import { inOneOrder } from "../engine/values.ts";
import { isClearedAway, judge } from "./judge.ts";
import { serverMoves } from "./server.ts";
import { initialOf, type Running, type Setup, type World, type Write } from "./state.ts";
import { land, matters } from "./stores.ts";
import { PLAYERS } from "./stories.ts";
import { erasureMoves, loadMoves, sweepMoves } from "./takers.ts";

/**
 * Models the log in both of its places. Server S hosts A and B, writes each generation to its primary log or its spill,
 * and crashes or shuts down. Loads, a sweep and an erasure follow in any order. Not modelled: time, sizes,
 * transactions, messages, adoption, and the list of erased locks: an erasure here always closes the spill.
 */
export function spillModel(setup: Setup): Model<World> {
	const goal = { isReached: isClearedAway, otherwise: "something is left for good" };
	return {
		initial: initialOf(setup),
		moves: (world, move) => moves(setup, world, move),
		tidy,
		judge,
		goal: setup.options.hasSweeps && goal,
	};
}

function tidy(world: World): void {
	const free = PLAYERS.filter((player) => world.records[player].seq === undefined);
	if (world.budget.loss === 0) world.isSpilled = false;
	for (const player of free) {
		world.loads[player] = undefined;
		world.saved[player] = world.released[player] = 0;
	}
	if (world.server === undefined && free.length === PLAYERS.length) {
		world.logged = 0;
		world.isOneInstant = world.isExempt = false;
		for (const player of free) world.records[player].data = undefined;
	}
	world.late = inOneOrder(world.late.filter((write) => matters(world, write)));
}

function landLate(setup: Setup, world: World, write: Write): void {
	// A known limit: a late write can recreate a lost primary log after S has ended. That log is left to expire.
	if (land(setup, world, write) && write.kind === "put" && write.makes && world.server === undefined) {
		world.isExempt = true;
		world.isListed = false;
	}
}

function moves(setup: Setup, world: World, move: Move<World>): void {
	const { server, places, budget } = world;
	world.late.forEach((write, index) => {
		const what = write.kind === "put" ? `write ${write.value.number} of the ${write.place}` : write.kind;
		const label = `a late ${what}${"player" in write ? ` of ${write.player}` : ""} lands`;
		move(label, (next) => {
			next.late.splice(index, 1);
			landLate(setup, next, write);
		});
		if (budget.twice === 0) return;
		move(`${label}, and may land again`, (next) => {
			next.budget.twice -= 1;
			landLate(setup, next, write);
		});
	});
	if (budget.loss > 0 && places.primary !== undefined) {
		move("MemoryStore loses the primary log", (next) => {
			next.budget.loss -= 1;
			next.places.primary = undefined;
			next.released = { A: 0, B: 0 };
			if (next.isSpilled) return;
			next.logged = 0;
			next.isOneInstant = false;
		});
	}
	if (places.primary?.isStub) move("the stub expires", (next) => (next.places.primary = undefined), "sure");
	if (server !== undefined) serverMoves(setup, world as Running, move as Move<Running>);
	for (const player of PLAYERS) if (world.records[player].seq !== undefined) loadMoves(setup, world, move, player);
	if (server !== undefined) return;
	if (setup.options.hasSweeps && setup.on.sweep) sweepMoves(setup, world, move);
	erasureMoves(setup, world, move);
}
