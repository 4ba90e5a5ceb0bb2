import type { Move } from "../engine/model.ts";
import { isSame } from "../engine/values.ts";
import { drain, hasEditsOnTop } from "./backlog.ts";
import { hasRoom } from "./quota.ts";
import { type Commit, endServer, type Running, type Setup, type World } from "./state.ts";
import { land, load } from "./stores.ts";
import type { Player } from "./stories.ts";
import { copiesOf, tailsOf } from "./writes.ts";

// A rejected alternative to E10 and E13: a closing server leaves a stuck commit, with its edits on top, to the next one.
//
// - `entry`: its last generation has the participants' live data. Every release applies those as any other tail.
// - `spill`: the same in the data store, which cannot lose it, but takes it only if no more than a key is throttled.
// - `will`: the tails stay as they are, and the entry also describes the commit. Whoever loads a participant first
//   prepares all of them with their live data, under the locks of S, and decides. Earlier releases ignore the will.

export function mayHandOver({ handover }: Setup, world: Running, commit: Commit, isOutage: boolean): boolean {
	if (handover === undefined || commit.isOff || !hasEditsOnTop(world.server, commit)) return false;
	// A will could carry a message too. This one does not.
	if (handover === "will" && commit.message !== undefined) return false;
	// Whoever has taken a lock has closed the spill.
	return handover !== "spill" || (!isOutage && commit.shares.every(({ player }) => !world.loaded[player]));
}

/** The last write of S. One that is not answered lands before the first load or never, as if S had crashed. */
export function handOver(setup: Setup, world: Running, number: number): void {
	drain(setup, world, true);
	const { sessions, commits } = world.server;
	const { shares } = commits[number]!;
	const tails = tailsOf(setup, world.server);
	if (setup.handover === "will") {
		const prepares = shares.map(({ player, before }) => {
			const { live, sent } = sessions[player];
			return { player, record: { data: before, seq: sent + 1, pending: { commit: number, data: live } } };
		});
		world.will = { commit: number, prepares };
	} else {
		for (const { player } of shares) {
			const { live, answered, sent } = sessions[player];
			tails[player] = { data: live, from: answered, to: sent };
		}
	}
	if (setup.handover === "spill") world.spill = tails;
	else land(world, { kind: "generation", tails });
	// That no gift tears from here on is the point of it.
	if (setup.excusesGifts) world.mayTear = "forGood";
	else if (world.mayTear === "forNow") world.mayTear = undefined;
	endServer(world);
}

/** Whether a server that knows wills has to carry one out before it loads this player. */
export function awaitsWill({ will }: World, player: Player): boolean {
	return will?.prepares.some((prepare) => prepare.player === player) === true;
}

export function heirMoves(setup: Setup, world: World, move: Move<World>): void {
	const { will, records } = world;
	if (will === undefined) return;
	const missing = will.prepares.filter(({ player, record }) => !isSame(records[player], record));
	const locked = missing.filter(({ player }) => records[player] !== undefined);
	const writable = locked.filter(({ player }) => hasRoom(world, player, copiesOf(setup, "prepare")));
	for (const { player, record } of writable) {
		move(`the next server prepares ${player} by the will`, (next) => (next.records[player] = record));
	}
	if (locked.length === 0) {
		move("the next server decides", (next) => {
			next.decisions[will.commit] ??= missing.length === 0 ? "committed" : "aborted";
			next.will = undefined;
		});
	} else if (writable.length === 0) {
		// Otherwise whoever throttles the key keeps its partner out of the game.
		move("A's key is still throttled, and the next server gives the will up", (next) => (next.will = undefined));
	}
	for (const { player } of setup.hasOldServers ? will.prepares : []) {
		if (records[player]) move(`${player} loads on an old server`, (next) => load(setup, next, player));
	}
}
