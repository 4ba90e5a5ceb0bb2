import type { Chance, Move } from "../engine/model.ts";
import { copyOf } from "../engine/values.ts";
import { storeMoves } from "./keys.ts";
import { type Errand, type On, ORIGIN, type Reply, type Session, sessionOf, type World } from "./state.ts";

/** Offers a move of one session. */
type Act = (what: string, change: (me: Session, next: World) => void, chance?: Chance) => void;

const AFTER_SAVE: Partial<Record<Errand["step"], Errand["step"]>> = { taken: "ask", settled: "forget" };

/** Applies a reply from a key or the archive to a session. After a refusal, it tries the next shard, if any. */
function hear(on: On, world: World, place: number, id: number, heard: Reply): void {
	const errand = world.sessions[place]!.errands[id]!;
	const { wasArchived } = errand;
	const reply = heard !== "look" || wasArchived === undefined ? heard : wasArchived ? "give" : "no";
	const goesOn = reply === "no" && errand.shard + 1 < world.keys.length && (place === ORIGIN || on.shards);
	if (goesOn) errand.shard += 1;
	errand.step = reply !== "no" ? reply : goesOn ? "ask" : "refund";
	errand.grantedOn = -1;
}

/** The moves that only the origin has: taking a payment, and giving up a request. */
function originMoves(on: On, world: World, act: Act, id: number): void {
	const { data, errands, call } = world.sessions[ORIGIN]!;
	const { step, shard, grantedOn } = errands[id]!;
	if (!data[id]!.isPaid) {
		act(`takes the payment of ${id}`, (me) => {
			Object.assign(me.data[id]!, { isPaid: true, isOpen: true });
			me.errands[id]!.step = on.saved ? "taken" : "ask";
		});
	}
	if (call?.asked.includes(id)) return;
	if ((step === "taken" || step === "ask") && (grantedOn < 0 || !on.timeout)) {
		act(`gives up ${id}`, (me) => (me.errands[id]!.step = "refund"), "luck");
	}
	if (!on.walk && step === "ask" && shard + 1 < world.keys.length) {
		act(`tries the next shard for ${id}`, (_, next) => hear(on, next, ORIGIN, id, "no"));
	}
}

function settlingMoves(on: On, world: World, act: Act, place: number, id: number): void {
	const { step } = world.sessions[place]!.errands[id]!;
	if (step === "look") {
		act(`reads the archive of ${id}`, (_, next) => hear(on, next, place, id, world.archive[id] ? "give" : "no"));
	}
	if (step !== "give" && step !== "refund") return;
	act(`${step}s ${id}`, (me, next) => {
		me.data[id]![step === "give" ? "given" : "refunded"] += 1;
		if (on.once) me.data[id]!.isOpen = false;
		if (place === ORIGIN) next.told[id] = step;
		const removesAnswer = step === "give" && (place === ORIGIN || !on.origin);
		me.errands[id]!.step = !removesAnswer ? "none" : on.stored ? "settled" : "forget";
	});
}

/** The holder's writes. The model assumes a correct session lock: only the holder's saves are stored, in order. */
function holderMoves(world: World, act: Act): void {
	const store = (me: Session, next: World): void => {
		next.record = copyOf(me.data);
		next.tail = undefined;
	};
	act("saves", (me, next) => {
		store(me, next);
		for (const errand of me.errands) errand.step = AFTER_SAVE[errand.step] ?? errand.step;
	});
	act("saves, and hears nothing", store, "luck");
	if (world.budget.tails) act("writes a tail", (me, next) => (next.tail = copyOf(me.data)));
}

/** A session makes one call at a time, which includes all of its pending work for that key. */
function callingMoves(on: On, world: World, act: Act, place: number): void {
	const { errands, call } = world.sessions[place]!;
	if (call === undefined) {
		world.keys.forEach((_, shard) => {
			const idsAt = (step: Errand["step"]): Array<number> =>
				errands.flatMap((errand, id) => (errand.step === step && errand.shard === shard ? [id] : []));
			const [asked, forgotten] = [idsAt("ask"), idsAt("forget")];
			if (asked.length + forgotten.length === 0) return;
			act(`calls key ${shard}`, (me) => (me.call = { session: place, shard, asked, forgotten }));
		});
		return;
	}
	const { replies } = call;
	if (replies !== undefined) {
		act("hears the answer", (me, next) => {
			for (const id of call.asked) hear(on, next, place, id, replies[id]!);
			for (const id of call.forgotten) me.errands[id]!.step = "none";
			me.call = undefined;
		});
	}
	if (world.budget.errors === 0) return;
	const fail = (me: Session, next: World): void => {
		next.budget.errors -= 1;
		next.late.push(me.call!);
		me.call = undefined;
	};
	act("hears an error", fail, "luck");
}

/** The moves of one session. A crash is not a separate move, since a session that lost its lock may simply stop. */
export function sessionMoves(on: On, world: World, move: Move<World>, place: number): void {
	const { errands, call } = world.sessions[place]!;
	const name = place === ORIGIN ? "the origin" : `successor ${place}`;
	const act: Act = (what, change, chance = "sure") =>
		move(`${name} ${what}`, (next) => change(next.sessions[place]!, next), chance);
	for (const id of errands.keys()) {
		if (place === ORIGIN) originMoves(on, world, act, id);
		settlingMoves(on, world, act, place, id);
	}
	if (place === world.sessions.length - 1) holderMoves(world, act);
	callingMoves(on, world, act, place);
	if (call !== undefined) storeMoves(on, world, move, `the call of ${name}`, (of) => of.sessions[place]!.call!);
}

/** Another server loads the player and resumes the open requests. `hasTail` is false if MemoryStore lost the tail. */
export function load(on: On, world: World, hasTail: boolean): void {
	const { tail, record } = world;
	if (hasTail) world.record = tail!.map((own, id) => (on.together ? own : { ...own, isOpen: record[id]!.isOpen }));
	world.tail = undefined;
	const successor = sessionOf(copyOf(world.record));
	successor.errands.forEach((errand, id) => {
		if (!successor.data[id]!.isOpen) return;
		errand.step = "ask";
		if (!on.order) errand.wasArchived = world.archive[id];
	});
	world.sessions.push(successor);
}
