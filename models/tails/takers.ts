import type { Move } from "../engine/model.ts";
import { judgeLoad, judgeMessage, judgeReturn } from "./judge.ts";
import { firstRecordOf, isOfS, type Load, type Setup, type World } from "./state.ts";
import { applyTail, free, givesUp, senderOf } from "./stores.ts";
import type { Player } from "./stories.ts";

const SWEEP_TOKEN = 90;

/** Other servers' moves on a player's record. ../silence models the proof that S has stopped. */
export function takerMoves(setup: Setup, world: World, move: Move<World>, player: Player): void {
	const { lock } = world.records[player];
	const load = world.loads[player];
	sweepMoves(setup, world, move, player);
	if (load?.phase === "looks") return pollMove(setup, world, move, player);
	if (load?.phase === "takes") return takingMoves(setup, world, move, player, load);
	if (load?.phase === "has") return playingMoves(setup, world, move, player, load);

	if (world.budget.revert > 0 && !world.server && !world.loaded[player] && isOfS(lock)) {
		move(`an operator puts ${player}'s first version back`, (next) => {
			next.budget.revert -= 1;
			next.isExempt[player] = true;
			next.records[player] = firstRecordOf(setup.story, player);
		});
	}
	if (world.loadsLeft[player] > 0) {
		move(`a load of ${player} begins`, (next) => {
			next.loadsLeft[player] -= 1;
			next.loads[player] = { token: next.nextToken[player], phase: "looks" };
			next.nextToken[player] += 2;
		});
	} else if (lock !== undefined && !isOfS(lock)) {
		move(`${player}'s orphan lock is cleared`, (next) => free(next.records[player], lock.token));
	}
}

function close({ on }: Setup, { primary }: World): void {
	if (primary !== undefined && on.close) primary.isClosed = true;
}

function sweepMoves(setup: Setup, world: World, move: Move<World>, player: Player): void {
	const { lock, pending } = world.records[player];
	const grounds = world.sweeps[player];
	if (grounds !== undefined) {
		const write = { kind: "finish", player, token: SWEEP_TOKEN, ...grounds } as const;
		const end = (next: World): void => (next.sweeps[player] = undefined);
		senderOf(setup, world, move)(`a sweep finishes ${player}`, write, end, end);
	} else if (world.budget.sweep > 0 && !world.server && isOfS(lock) && pending === undefined) {
		move(`a sweep reads ${player}'s lock and tail`, (next) => {
			next.budget.sweep -= 1;
			next.sweeps[player] = { proof: lock, tail: world.primary?.tails[player] };
			close(setup, next);
		});
	}
}

function pollMove(setup: Setup, world: World, move: Move<World>, player: Player): void {
	const { lock, pending } = world.records[player];
	const loggedRelease = world.primary?.loggedReleases[player];
	// A logged release needs no proof that S has stopped, and leaves the primary log open.
	const isReleaseLogged = givesUp(setup, loggedRelease, lock);
	if (!isReleaseLogged && world.server !== undefined && isOfS(lock)) return;
	move(`${player}: reads the ${isReleaseLogged ? "logged release" : "lock"} and the tail`, (next) => {
		const readsTail = isOfS(lock) || !setup.on.bound;
		const tail = readsTail ? world.primary?.tails[player] : undefined;
		const grounds = isReleaseLogged ? { loggedRelease } : { proof: lock };
		next.loads[player] = { token: world.loads[player]!.token, phase: "takes", tail, ...grounds };
		if (readsTail && !isReleaseLogged) close(setup, next);
		if (pending !== undefined) next.marker ??= "aborted";
	});
}

/** Ends a load, and lets the player retry on another server. */
function endLoad(world: World, player: Player, why: "giveUp" | "dies"): void {
	world.budget[why] -= 1;
	world.loads[player] = undefined;
	world.loadsLeft[player] += 1;
}

function takingMoves(setup: Setup, world: World, move: Move<World>, player: Player, load: Load): void {
	const { token, proof, loggedRelease, tail } = load;
	const write = { kind: "take", player, token, proof, loggedRelease, tail } as const;
	senderOf(setup, world, move)(`${player}: takes the lock`, write, (next) => {
		const hasLock = next.records[player].lock?.token === token;
		next.loads[player]!.phase = hasLock ? "has" : "looks";
		if (hasLock) next.violation ??= judgeLoad(setup, next, player);
	});
	if (world.budget.giveUp === 0) return;
	move(`${player}: the load is given up`, (next) => {
		const record = next.records[player];
		if (record.lock === undefined || record.lock.token === token) free(record, token);
		endLoad(next, player, "giveUp");
	});
}

function playingMoves(setup: Setup, world: World, move: Move<World>, player: Player, { token, tail }: Load): void {
	if (!setup.on.inOne && tail !== undefined) {
		move(`${player}: writes the tail`, (next) => {
			applyTail(setup, next.records[player], tail);
			next.loads[player]!.tail = undefined;
		});
	} else {
		move(`${player}: plays and leaves`, (next) => {
			const record = next.records[player];
			next.violation = judgeReturn(setup, next, player);
			record.data = { ...record.data, x: 9, messages: record.data.messages + (record.hasMessage ? 1 : 0) };
			record.hasMessage = false;
			free(record, token);
			next.storedLater[player] = record.data;
			next.loads[player] = undefined;
			next.violation ??= judgeMessage(setup, player, record.data);
		});
	}
	if (world.budget.giveUp > 0) {
		move(`${player}: gives the lock back`, (next) => {
			free(next.records[player], token);
			endLoad(next, player, "giveUp");
		});
	}
	if (world.budget.dies > 0) move(`${player}: that server crashes too`, (next) => endLoad(next, player, "dies"));
}
