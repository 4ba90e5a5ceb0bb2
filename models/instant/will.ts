import type { Move } from "../engine/model.ts";
import { drain } from "./backlog.ts";
import { endServer, isByJournal, type Outcome, type Running, type Setup, type World } from "./state.ts";
import { acknowledge, counts, land, resolve } from "./stores.ts";
import type { Player } from "./stories.ts";
import { tailsOf, willOf } from "./writes.ts";

// Beside its tails, a generation has a will: the latest data of all whose commits the backlog has passed. A taker stores
// those by one transaction, with a marker of its own. Earlier releases ignore the will, and know its `Pending`.

/** One that waits for long stands for a crashed taker's late write. */
const MOST_TAKERS = 2;

/** A number that no write or tail of S reaches. */
const FENCED = 1000;

/** Whether a server that knows wills has to see one decided before it loads this player. */
export function awaitsWill({ on }: Setup, { will, records, verdicts }: World, player: Player): boolean {
	return on.first && !records[player]!.isFree && will?.tails[player] !== undefined && !verdicts?.[will.id];
}

/** S passes its backlog, has its last generation answered, and ends. `budget.cut` is a close without a will. */
export function closingMoves(setup: Setup, world: Running, move: Move<Running>): void {
	if (!setup.hasWills || world.server.commits.every((commit) => commit === undefined)) return;
	move("S closes, and leaves its will", (next) => close(setup, next, false));
	if (world.budget.store) move("S closes, and its last writes are answered", (next) => close(setup, next, true));
}

function close(setup: Setup, world: Running, isAnswered: boolean): void {
	const { on, story } = setup;
	const { server } = world;
	drain(setup, world, true);
	const [tails, will] = [tailsOf(setup, server), willOf(setup, server)];
	land(world, { kind: "generation", tails, will });
	for (const player of story.players.filter((each) => tails[each] && will?.tails[each])) {
		const { commit, sent } = server.sessions[player];
		const { decision, shares, isOff } = server.commits[commit!]!;
		const isSettled = shares.some((share) => share.player === player && share.progress === "settled");
		// What E10 stores without a will.
		const tail = (isSettled && (decision === "committed" || isOff) ? will!.tails : tails)[player]!;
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
	const { will, entry, server, budget, verdicts, takers = [] } = world;
	if (will && !verdicts?.[will.id] && takers.length < MOST_TAKERS && (server === undefined || budget.suspect)) {
		const begin = (next: World): void => {
			(next.takers ??= []).push({ will, tails: entry!, prepared: {} });
			if (server === undefined) return void (next.isEntryClosed = true);
			next.budget.suspect! -= 1;
			next.mayTear = "forGood";
			next.mayDrop = true;
		};
		move(`a taker reads the will${server ? " while S runs" : ""}`, begin, "sure");
	}
	takers.forEach((_, index) => stepMoves(setup, world, move, index));
}

function stepMoves(setup: Setup, world: World, move: Move<World>, index: number): void {
	const { on, story } = setup;
	const { will, tails, prepared, asked } = world.takers![index]!;
	const end = (next: World, outcome?: Outcome): void => {
		if (outcome !== undefined) (next.verdicts ??= {})[will.id] ??= outcome;
		next.takers!.splice(index, 1);
		if (next.takers!.length === 0) next.takers = undefined;
	};
	move("a taker crashes", end);
	if (setup.hasOldServers) {
		move("a taker lacks a driver, or a key stays throttled", (next) => {
			next.mayTear = "forGood";
			end(next, "aborted");
		});
	}

	const missing = story.players.filter((player) => will.tails[player] && !prepared[player]);
	if (missing.length === 0) move("a taker commits the will", (next) => end(next, "committed"), "sure");
	for (const player of missing) {
		const record = world.records[player];
		const tail = will.tails[player]!;
		const note = (next: World): void => void (next.takers![index]!.prepared[player] = true);
		if (record?.bequest?.will.id === will.id) {
			move(`a taker finds ${player} prepared`, note, "sure");
		} else if (record !== undefined && record.bequest === undefined && counts(tail, record)) {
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
				const bequest = { will, data: on.ids ? tail.data : { ...tail.data, ids: data.ids } };
				const seq = on.fence ? FENCED : record.seq;
				next.records[player] = { data, bequest, seq, isFree: on.held ? undefined : true };
				note(next);
			};
			move(`a taker prepares ${player}`, prepare, "sure");
		} else {
			move(`a taker finds that ${player} has moved on`, on.every ? (next) => end(next, "aborted") : note, "sure");
		}
	}
}
