import type { Move } from "../engine/model.ts";
import type { Cleanup, Generation, PlaceName, Setup, Sweep, Tail, Taking, World } from "./state.ts";
import { NO_GENERATION } from "./state.ts";
import { senderOf, unlock } from "./stores.ts";
import { type Player, PLAYERS } from "./stories.ts";

/** Closes a place, and returns what it holds. */
function close({ on }: Setup, { places }: World, place: PlaceName): Generation {
	const stored = places[place];
	if (stored === undefined) return NO_GENERATION;
	if (place === "spill" ? on.closeSpill : on.closePrimary || stored.form === 1) {
		places[place] = { ...stored, isClosed: true };
	}
	return { rank: stored.rank, tails: stored.tails };
}

function choose({ on }: Setup, primary: Generation, spill: Generation, player: Player): Tail | undefined {
	if (on.releaseFirst && primary.tails[player]?.isLoggedRelease) return primary.tails[player];
	const [higher, lower] = spill.rank > (on.highest ? primary.rank : 0) ? [spill, primary] : [primary, spill];
	return higher.tails[player] ?? (on.noMix ? undefined : lower.tails[player]);
}

/** The moves of a load. None is `sure`, since the player may never rejoin. */
export function loadMoves(setup: Setup, world: World, move: Move<World>, player: Player): void {
	const load = world.loads[player];
	if (load === undefined) return firstLoadMoves(setup, world, move, player);
	const { seq, primary, tail } = load;
	if (primary === undefined) {
		const send = senderOf(setup, world, move, "luck");
		return send(`${player}: takes the lock`, (next): Taking => {
			next.loads[player] = undefined;
			return { kind: "take", player, seq, tail };
		});
	}
	move(`${player}: closes the spill`, (next) => {
		next.loads[player] = { seq, tail: choose(setup, primary, close(setup, next, "spill"), player) };
	});
	if (setup.on.mustRead) return;
	move(`${player}: cannot read the spill`, (next) => (next.loads[player] = { seq, tail: primary.tails[player] }));
}

function firstLoadMoves(setup: Setup, world: World, move: Move<World>, player: Player): void {
	const { on, options } = setup;
	const { primary } = world.places;
	const seq = world.records[player].seq!;
	const tail = primary?.tails[player];
	if (tail?.isLoggedRelease)
		move(`${player}: reads the logged release`, (next) => (next.loads[player] = { seq, tail }));
	if (world.server !== undefined) return;
	move(`${player}: ${primary ? "closes the" : "finds no"} primary log`, (next) => {
		const read = close(setup, next, "primary");
		const readsSpill = primary ? primary.form === 2 || (on.always && !options.hasOtherBackend) : on.noPrimary;
		next.loads[player] = readsSpill ? { seq, primary: read } : { seq, tail };
	});
}

function planOf(setup: Setup, primary: Generation, spill: Generation): Sweep {
	const isInEither = (player: Player): boolean => (primary.tails[player] ?? spill.tails[player]) !== undefined;
	const records = PLAYERS.map((player) => ({ player, tail: choose(setup, primary, spill, player) })).filter(
		({ player, tail }) => tail !== undefined || (setup.on.finishBoth && isInEither(player)),
	);
	const cleanups: Array<Cleanup> = [{ kind: "stub" }, { kind: "removal" }];
	return { records, cleanups: setup.on.spillLast ? cleanups : cleanups.reverse() };
}

export function sweepMoves(setup: Setup, world: World, move: Move<World>): void {
	const { sweep } = world;
	if (sweep === undefined) {
		const start = (next: World): void => void (next.sweep = { primary: close(setup, next, "primary") });
		if (world.places.spill !== undefined) move("a sweep finds the key, and closes the primary log", start, "sure");
		return;
	}
	if (world.budget.dies > 0) {
		move("the sweeping server ends", (next) => {
			next.budget.dies -= 1;
			next.sweep = undefined;
		});
	}
	if ("primary" in sweep) {
		const plan = (next: World): void =>
			void (next.sweep = planOf(setup, sweep.primary, close(setup, next, "spill")));
		return move("the sweep closes the spill", plan, "sure");
	}

	const send = senderOf(setup, world, move, "sure");
	const [record, ...records] = sweep.records;
	const [cleanup, ...cleanups] = sweep.cleanups;
	if (record === undefined) {
		const goOn = (next: World): void => void (next.sweep = cleanups.length > 0 ? { records, cleanups } : undefined);
		return send(`the sweep: ${cleanup!.kind}`, () => cleanup!, goOn);
	}
	const goOn = (next: World): void => void (next.sweep = { ...sweep, records });
	const begin = (next: World): Taking => {
		if (!setup.on.finishFirst) goOn(next);
		return { kind: "take", seq: world.records[record.player].seq, ...record };
	};
	send(`the sweep finishes ${record.player}`, begin, goOn);
}

export function erasureMoves(setup: Setup, world: World, move: Move<World>): void {
	if (world.records.A.seq === undefined) return;
	if (world.budget.erase > 0) {
		move("an erasure of A writes the spill", (next) => {
			const { places } = next;
			next.budget.erase -= 1;
			next.isErased = true;
			if (setup.on.erase) places.spill &&= { ...places.spill, tails: { B: places.spill.tails.B } };
			if (setup.on.eraseCloses) places.spill &&= { ...places.spill, isClosed: true };
		});
	}
	if (world.isErased) move("the erasure removes A's record", (next) => unlock(setup, next, "A"));
}
