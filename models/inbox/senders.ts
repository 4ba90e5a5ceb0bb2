import type { Move } from "../engine/model.ts";
import { abandon, flightMoves } from "./flights.ts";
import { type Answer, type Send, type Sender, type Setup, unionOf, type World } from "./state.ts";

function goOn(sender: Sender): void {
	sender.done += 1;
	sender.isUnsure = false;
}

export function senderMoves(setup: Setup, world: World, move: Move<World>, sender: number): void {
	const { ids, binds } = setup.senders[sender]!;
	const { done, phase, flight, isUnsure } = world.senders[sender]!;
	const id = ids[done];
	if (id === undefined || phase === "over") return;
	const name = `sender ${sender + 1}`;
	const act = (label: string, change: (own: Sender, next: World) => void): void =>
		move(`${name}: ${label}`, (next) => change(next.senders[sender]!, next));

	// A transaction sends its message twice: first bound to its marker, and then unbound after the commit.
	if (flight === undefined && phase !== "bound") {
		const write: Send = { kind: "send", sender, id, isBound: binds === true && phase === undefined };
		act(`sends ${id}`, (own) => (own.flight = { write }));
	}
	if (!binds && flight === undefined && isUnsure && world.budget.quit > 0) {
		act(`gives ${id} up, with an unknown outcome`, (own, next) => {
			next.budget.quit -= 1;
			if (setup.on.deadline) {
				next.late = next.late.filter(
					(late) => late.kind !== "send" || late.sender !== sender || late.id !== id,
				);
			}
			goOn(own);
		});
	}
	if (phase === "bound") {
		act("decides", (own, next) => {
			next.senderMarker ??= "committed";
			own.phase = next.senderMarker === "committed" ? "committed" : "over";
			if (own.phase === "over") return;
			next.acknowledged = unionOf(next.acknowledged, [id]);
			if (!setup.on.confirm) next.senderMarker = "removed";
		});
	}
	if (binds && world.budget.quit > 0) {
		act("crashes", (own, next) => {
			next.budget.quit -= 1;
			abandon(next, flight);
			goOn(own);
			own.phase = "over";
			own.flight = undefined;
		});
	}
	if (binds && world.senderMarker === undefined && world.record.inbox.some(({ isBound }) => isBound)) {
		move("somebody has waited long enough, and aborts the transaction", (next) => (next.senderMarker = "aborted"));
	}
	flightMoves(setup, world, move, {
		name,
		flightIn: ({ senders }) => senders[sender]!.flight,
		hear: (next, write, answer) => hear(setup, next, write, answer),
	});
}

function hear(setup: Setup, world: World, { sender, id, isBound }: Send, answer: Answer | "error"): void {
	const own = world.senders[sender]!;
	own.flight = undefined;
	if (answer === "error") {
		own.isUnsure = true;
	} else if (setup.senders[sender]!.binds) {
		own.phase = answer === "ok" && isBound ? "bound" : "over";
		if (answer === "ok" && !isBound) world.senderMarker = "removed";
	} else if (answer === "ok") {
		world.acknowledged = unionOf(world.acknowledged, [id]);
		goOn(own);
	} else if (!own.isUnsure || !setup.on.refusal) {
		world.refused = [...world.refused, id];
		goOn(own);
	}
}
