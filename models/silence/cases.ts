import type { Model, Suite } from "../engine/model.ts";
import { search } from "../engine/search.ts";
import { faultMoves, holderMoves } from "./holder.ts";
import { INITIAL, type On, type World } from "./state.ts";
import { type Switch, SWITCHES } from "./switches.ts";
import { waiterMoves } from "./waiter.ts";

/**
 * Models the proof that a server has stopped. S holds a lock and may crash. X, which may have just started, watches its
 * heartbeats. MemoryStore may reject the writes of S for any duration, lose everything, or lose only that heartbeat.
 */
function silenceModel(on: On, isFull = false): Model<World> {
	return {
		initial: { ...INITIAL, isFull },
		moves(world, move) {
			if (world.turn === "holder") holderMoves(world, move);
			if (world.turn === "faults") faultMoves(on, world, move);
			if (world.turn === "waiter") waiterMoves(on, world, move);
		},
	};
}

export const silence: Suite<Switch> = {
	name: "silence",
	switches: SWITCHES,
	cases: [
		{
			title: "a crash or a fault of MemoryStore at any moment",
			run: (on) => search(silenceModel(on)),
			notices: ["markAfter", "missed", "number", "again", "primary", "flag"],
		},
		{
			title: "a waiter without room for a heartbeat",
			run: (on) => search(silenceModel(on, true)),
			notices: ["outwait", "probe"],
		},
	],
};
