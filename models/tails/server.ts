import type { Move } from "../engine/model.ts";
import { generationMoves } from "./generations.ts";
import { sessionMoves } from "./sessions.ts";
import type { Running, Setup, World } from "./state.ts";
import { senderOf } from "./stores.ts";
import { PLAYERS } from "./stories.ts";

/** The moves of S. */
export function serverMoves(setup: Setup, world: Running, move: Move<Running>): void {
	const { version, isCommitting, sessions, underWay } = world.server;
	const step = setup.story.steps[version];
	const isTransaction = setup.story.hasTransaction === true && version === 1;
	if (step && !isCommitting && !isTransaction && !PLAYERS.some((who) => step[who] && sessions[who].isLeaving)) {
		move(`S plays step ${version + 1}`, (next) => (next.server.version += 1));
	}
	move("S crashes", (next: World) => {
		for (const write of [underWay, sessions.A.underWay, sessions.B.underWay]) if (write) next.late.push(write);
		next.server = undefined;
	});
	generationMoves(setup, world, move);
	for (const player of PLAYERS) sessionMoves(setup, world, move, player);
	if (sessions.A.underWay || sessions.B.underWay) return;
	if (isCommitting) decisionMoves(setup, world, move);
	else if (isTransaction) prepareMove(setup, world, move);
}

function prepareMove({ on }: Setup, world: Running, move: Move<Running>): void {
	const { version, confirmed, underWay, sessions } = world.server;
	if (world.marker || underWay || confirmed !== version || PLAYERS.some((player) => sessions[player].isGone)) return;
	move("S begins the transaction", ({ server }) => {
		server.isCommitting = true;
		for (const player of PLAYERS) {
			const session = server.sessions[player];
			session.underWay = { kind: "prepare", player, token: session.token, seq: (session.sent += 1), version };
			if (on.prepareData && !session.bases.includes(version)) session.bases.push(version);
		}
	});
}

function decisionMoves(setup: Setup, world: Running, move: Move<Running>): void {
	const goOn = (next: Running): void => {
		const { server } = next;
		server.isCommitting = undefined;
		if (next.marker !== "committed") return;
		server.version += 1;
		for (const player of PLAYERS) {
			server.sessions[player].bases = [server.version];
			server.sessions[player].written = next.saved[player] = server.version;
		}
	};
	if (PLAYERS.every((player) => world.server.sessions[player].prepare === "answered")) {
		return senderOf(setup, world, move)("commit", { kind: "commit" }, goOn);
	}
	move("abort", (next) => {
		next.marker ??= "aborted";
		goOn(next);
	});
}
