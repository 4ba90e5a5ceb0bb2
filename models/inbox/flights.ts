import type { Move } from "../engine/model.ts";
import { land } from "./record.ts";
import type { Answer, Flight, Setup, World, Write } from "./state.ts";

/** A sender or session that can have a write in flight. */
export interface Caller<W extends Write> {
	readonly name: string;
	flightIn(world: World): Flight<W> | undefined;
	hear(next: World, write: W, answer: Answer | "error"): void;
}

export function textOf(write: Write): string {
	if (write.kind === "send") return `send ${write.id}${write.isBound ? ", bound" : ""}`;
	return `${write.kind} #${write.seq} of [${write.data.join()}]`;
}

/** Applies a write and delivers its response, in separate moves. The caller may get an error instead of either. */
export function flightMoves<W extends Write>(setup: Setup, world: World, move: Move<World>, caller: Caller<W>): void {
	const flight = caller.flightIn(world);
	if (flight === undefined) return;
	const { write, answer } = flight;
	const label = `${caller.name}: ${textOf(write)}`;
	const fault = answer === undefined ? "late" : "lose";
	if (answer === undefined) {
		move(`${label} lands`, (next) => {
			const own = caller.flightIn(next)!;
			own.answer = land(setup, next.record, own.write);
		});
	} else {
		move(`${label} is answered: ${answer}`, (next) => caller.hear(next, write, answer));
	}
	if (world.budget[fault] === 0) return;
	move(`${label} ${fault === "late" ? "fails, and may land late" : "loses its answer"}`, (next) => {
		next.budget[fault] -= 1;
		if (fault === "late") next.late.push(write);
		caller.hear(next, write, "error");
	});
}

/** Turns a crashed caller's unapplied write into a late write, if the budget allows it. */
export function abandon(world: World, flight: Flight | undefined): void {
	if (flight === undefined || flight.answer !== undefined || world.budget.late === 0) return;
	world.budget.late -= 1;
	world.late.push(flight.write);
}
