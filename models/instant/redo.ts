import type { Move } from "../engine/model.ts";
import { drain } from "./backlog.ts";
import { endServer, isByJournal, type Outcome, type Running, type Setup, type World } from "./state.ts";
import { acknowledge, counts, land, resolve } from "./stores.ts";
import type { Player } from "./stories.ts";
import { tailsOf, redoOf } from "./writes.ts";

// Besides its tails, a generation has a redo record: the latest data of every late commit's participants. A taker
// replays it as one transaction with its own marker. A taker that cannot read the log ignores the redo record, but
// resolves its `Pending`.

/** Two suffice: a stalled taker also models a crashed one's late write. */
const MAX_TAKERS = 2;

/** A sequence number above that of any write or tail of S. */
const FENCED = 1000;

/** Whether a server that supports redo records must wait for a replay's outcome before it loads this player. */
export function awaitsRedo({ on }: Setup, { redo, records, verdicts }: World, player: Player): boolean {
	return on.first && !records[player]!.isFree && redo?.tails[player] !== undefined && !verdicts?.[redo.id];
}

/**
 * Shuts S down after it has drained its backlog and stored a last generation. `budget.cut` models a shutdown that
 * leaves no redo record.
 */
export function closingMoves(setup: Setup, world: Running, move: Move<Running>): void {
	if (!setup.hasRedoRecords || world.server.commits.every((commit) => commit === undefined)) return;
	move("S closes, and leaves its redo record", (next) => close(setup, next, false));
	if (world.budget.store) move("S closes, and its last writes are answered", (next) => close(setup, next, true));
}

function close(setup: Setup, world: Running, isAnswered: boolean): void {
	const { on, story } = setup;
	const { server } = world;
	drain(setup, world, true);
	const [tails, redo] = [tailsOf(setup, server), redoOf(setup, server)];
	land(world, { kind: "generation", tails, redo });
	for (const player of story.players.filter((each) => tails[each] && redo?.tails[each])) {
		const { commit, sent } = server.sessions[player];
		const { decision, shares, isOff } = server.commits[commit!]!;
		const isSettled = shares.some((share) => share.player === player && share.progress === "settled");
		// The data that E10 would store without a redo record.
		const tail = (isSettled && (decision === "committed" || isOff) ? redo!.tails : tails)[player]!;
		const write = { kind: on.stay ? "store" : "unlock", player, tail, seq: sent + 1 } as const;
		if (isAnswered) {
			const record = world.records[player];
			if (record !== undefined && counts(tail, record)) world.saved[player] = tail.data.edits;
			if (on.last) land(world, write);
		} else if (!on.stay || world.budget.store) {
			world.late.push(write);
		}
	}
	endServer(world);
}

export function takerMoves(setup: Setup, world: World, move: Move<World>): void {
	const { redo, primary, server, budget, verdicts, takers = [] } = world;
	if (redo && !verdicts?.[redo.id] && takers.length < MAX_TAKERS && (server === undefined || budget.suspect)) {
		const begin = (next: World): void => {
			(next.takers ??= []).push({ redo, tails: primary!, prepared: {} });
			if (server === undefined) return void (next.isPrimaryClosed = true);
			next.budget.suspect! -= 1;
			next.mayTear = "forGood";
			next.mayDrop = true;
		};
		move(`a taker reads the redo record${server ? " while S runs" : ""}`, begin, "sure");
	}
	takers.forEach((_, index) => stepMoves(setup, world, move, index));
}

function stepMoves(setup: Setup, world: World, move: Move<World>, index: number): void {
	const { on, story } = setup;
	const { redo, tails, prepared, asked } = world.takers![index]!;
	const end = (next: World, outcome?: Outcome): void => {
		if (outcome !== undefined) (next.verdicts ??= {})[redo.id] ??= outcome;
		next.takers!.splice(index, 1);
		if (next.takers!.length === 0) next.takers = undefined;
	};
	move("a taker crashes", end);
	if (setup.hasBlindLoads) {
		move("a taker lacks a driver, or a key stays throttled", (next) => {
			next.mayTear = "forGood";
			end(next, "aborted");
		});
	}

	const missing = story.players.filter((player) => redo.tails[player] && !prepared[player]);
	if (missing.length === 0) move("a taker commits the redo record", (next) => end(next, "committed"), "sure");
	for (const player of missing) {
		const record = world.records[player];
		const tail = redo.tails[player]!;
		const note = (next: World): void => void (next.takers![index]!.prepared[player] = true);
		if (record?.redoPart?.redo.id === redo.id) {
			move(`a taker finds ${player} prepared`, note, "sure");
		} else if (record !== undefined && record.redoPart === undefined && counts(tail, record)) {
			const { pending } = record;
			const hasPointer = pending !== undefined && isByJournal(setup, pending.commit);
			if (hasPointer && on.asks && !asked?.[pending.commit]) {
				const ask = (next: World): void => {
					next.decisions[pending.commit] ??= "aborted";
					(next.takers![index]!.asked ??= {})[pending.commit] = true;
				};
				move(`a taker decides the journal of ${player}`, ask, "sure");
				continue;
			}
			const prepare = (next: World): void => {
				const data = hasPointer && !on.asks ? record.data : resolve(setup, next, record, tails[player]);
				acknowledge(next, record, player);
				if (hasPointer && !on.journal) {
					next.records[player] = { data, seq: record.seq, isFree: true };
					return;
				}
				const redoPart = { redo, data: on.ids ? tail.data : { ...tail.data, ids: data.ids } };
				const seq = on.fence ? FENCED : record.seq;
				next.records[player] = { data, redoPart, seq, isFree: on.held ? undefined : true };
				note(next);
			};
			move(`a taker prepares ${player}`, prepare, "sure");
		} else {
			move(`a taker finds that ${player} has moved on`, on.every ? (next) => end(next, "aborted") : note, "sure");
		}
	}
}
