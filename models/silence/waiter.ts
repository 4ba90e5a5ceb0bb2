import type { Move } from "../engine/model.ts";
import { INITIAL, type On, type Watch, type World } from "./state.ts";

const MISSED_TICKS = 7;
const AGAIN_TICKS = 2;
const UNTOLD_TICKS = 23;
/** The takeover write is applied within this many ticks of the proof. */
const WRITE_TICKS = 3;
/** A player who joins within 3 s of a crash must have the lock within 12 s of it. */
const [EARLY_TICKS, PROMISED_TICKS] = [6, 24];
/** In a full MemoryStore, that limit is 23 s. */
const PROMISED_FULL_TICKS = 46;
/** Counters are capped here, since larger values behave the same. */
const [MAX_AGE, MAX_DEAD] = [30, 60];

function endTick(world: World): void {
	const { watch, isAlive, isFull } = world;
	world.turn = "holder";
	world.life = Math.max(0, world.life - 1);
	world.untilBeat = isAlive ? Math.max(0, world.untilBeat - 1) : 0;
	world.age = isAlive ? Math.min(MAX_AGE, world.age + 1) : 0;
	if (!isAlive) world.deadFor = Math.min(MAX_DEAD, world.deadFor + 1);
	if (watch === undefined) return;
	watch.sinceNew = Math.min(MISSED_TICKS, watch.sinceNew + 1);
	if (watch.goneFor !== undefined) watch.goneFor = Math.min(isFull ? UNTOLD_TICKS : MISSED_TICKS, watch.goneFor + 1);
	if (watch.provedFor !== undefined) watch.provedFor += 1;
	if (
		world.isCalm &&
		world.deadFor > (isFull ? PROMISED_FULL_TICKS : PROMISED_TICKS) &&
		world.joinedAfter <= EARLY_TICKS
	) {
		world.violation = "X waits too long";
	}
}

/** X reads the heartbeat. `isOld` means that the read returns a stale copy of the map, which lacks it. */
function look(on: On, world: World, watch: Watch, isOld: boolean): void {
	if (world.life > 0 && (!isOld || on.probe)) {
		if (!world.knowsBeat || !on.number) {
			world.knowsBeat = true;
			world.knowsPrimary = world.hasPrimary;
			watch.sinceNew = 0;
		}
		watch.sameFor = watch.sinceNew;
		watch.goneFor = undefined;
		return;
	}
	watch.goneFor ??= 0;
	if (world.isFull && on.outwait) {
		if (watch.goneFor >= UNTOLD_TICKS) watch.provedFor = 1;
		return;
	}
	const hasMissed = !on.missed || watch.sameFor >= MISSED_TICKS || watch.goneFor >= MISSED_TICKS;
	if (!hasMissed || (on.again && watch.goneFor < AGAIN_TICKS)) return;
	if (!on.primary || (world.hasPrimary && world.knowsPrimary)) {
		watch.provedFor = 1;
	} else {
		world.knowsPrimary = world.hasPrimary;
		watch.goneFor = watch.sameFor = 0;
	}
}

function take(on: On, world: World): void {
	world.watch = undefined;
	if (!world.hasFlag && on.flag) return endTick(world);
	if (world.isAlive) world.violation = "a living server loses its lock";
	Object.assign(world, INITIAL, { turn: "over" });
}

export function waiterMoves(on: On, { watch, hasFlag, isFull }: World, move: Move<World>): void {
	const pollAndWait = (next: World, isOld = false): void => {
		look(on, next, next.watch!, isOld);
		endTick(next);
	};
	if (watch === undefined) {
		move("0.5 s pass", endTick);
		if (!hasFlag) return;
		move("X meets the lock, and 0.5 s pass", (next) => {
			next.joinedAfter = next.deadFor;
			next.knowsPrimary = next.hasPrimary;
			next.knowsBeat = false;
			next.watch = { sinceNew: 0, sameFor: 0 };
			pollAndWait(next);
		});
	} else if (watch.provedFor === undefined) {
		move("X looks, and 0.5 s pass", (next) => pollAndWait(next));
		// Otherwise X has a heartbeat of its own, by which it detects a stale copy.
		if (isFull) move("X looks at an old copy, and 0.5 s pass", (next) => pollAndWait(next, true));
	} else {
		move("X takes the lock", (next) => take(on, next));
		if (watch.provedFor < WRITE_TICKS) move("0.5 s pass", endTick);
	}
}
