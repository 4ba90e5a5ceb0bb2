import type { Move } from "../engine/model.ts";
import { BEAT_TICKS, LIFE_TICKS, type On, type World } from "./state.ts";

/** S clears its `Presence` flag when its last confirmed heartbeat is between these ages. */
const [MAY_WITHDRAW, MUST_WITHDRAW] = [12, 22];
const RETRY_TICKS = 2;

function beatIfDue(world: World): void {
	world.turn = "faults";
	if (world.isPrimaryDue) {
		world.hasPrimary = true;
		world.isPrimaryDue = world.knowsPrimary = false;
	}
	if (world.untilBeat > 0) return;
	world.untilBeat = world.isRefused ? RETRY_TICKS : BEAT_TICKS;
	if (world.isRefused) return;
	// The last heartbeat disappeared before it expired, so the primary log may be lost too.
	if (world.life === 0 && world.age < LIFE_TICKS) world.isPrimaryDue = true;
	world.age = 0;
	world.life = LIFE_TICKS;
	world.knowsBeat = false;
}

export function holderMoves({ isAlive, hasFlag, age, untilBeat, isRefused }: World, move: Move<World>): void {
	if (!isAlive) return move("", (next) => (next.turn = "faults"));
	if (!hasFlag || age < MUST_WITHDRAW)
		move(untilBeat > 0 ? "" : isRefused ? "S tries to beat" : "S beats", beatIfDue);
	if (!hasFlag || age < MAY_WITHDRAW) return;
	move("S withdraws its flag", (next) => {
		next.hasFlag = false;
		beatIfDue(next);
	});
}

export function faultMoves(on: On, world: World, move: Move<World>): void {
	const set = (label: string, change: Partial<World>): void => move(label, (next) => Object.assign(next, change));
	set("", { turn: "waiter" });
	if (!world.isAlive) return;
	set("S crashes", { isAlive: false, turn: "waiter" });
	if (world.mayRefuse) set("MemoryStore refuses S", { mayRefuse: false, isRefused: true, isCalm: false });
	if (world.isRefused) set("MemoryStore takes the writes of S again", { isRefused: false, turn: "waiter" });
	if (world.mayLoseAll) {
		const lost = {
			life: 0,
			hasPrimary: false,
			knowsPrimary: false,
			isPrimaryDue: world.isPrimaryDue || !on.markAfter,
		};
		const mayLoseBeat = world.mayLoseBeat && !world.isFull;
		set("MemoryStore loses everything", { ...lost, mayLoseAll: false, mayLoseBeat, isCalm: false });
	}
	// A known limit, excluded here: a running server can lose its lock if its heartbeat is lost and its writes are
	// rejected. Under rule T4.7, that also requires a second loss.
	if (world.mayLoseBeat && (world.mayRefuse || world.isFull) && world.life > 0) {
		const left = world.isFull ? { mayLoseAll: false } : { mayRefuse: false };
		set("MemoryStore loses the heartbeat of S", { ...left, mayLoseBeat: false, life: 0, isCalm: false });
	}
}
