import type { Move } from "../engine/model.ts";
import { isSame } from "../engine/values.ts";
import { generationMoves, refreshMoves } from "./generations.ts";
import type { Opening, Running, SessionWrite, Setup, World } from "./state.ts";
import { senderOf } from "./stores.ts";
import { otherOf, type Player, PLAYERS } from "./stories.ts";

/** The moves of S. */
export function serverMoves(setup: Setup, world: Running, move: Move<Running>): void {
	const { on, story } = setup;
	const { version, sessions, budget, opening } = world.server;
	const changes = (player: Player): boolean => !isSame(story[player][version], story[player][version + 1]);
	if (version + 1 < story.A.length && !PLAYERS.some((player) => sessions[player].isLeaving && changes(player))) {
		move(`S plays step ${version + 1}`, (next) => (next.server.version += 1), "sure");
	}
	move("S crashes", (next: World) => (next.server = undefined), "sure");
	if (PLAYERS.every((player) => (on.released ? sessions[player].isGone : sessions[player].isLeaving))) {
		move("S closes: it removes its primary log, and asks to remove its spill", close, "sure");
	}
	if (budget.doubt > 0 && world.places.spill !== undefined) {
		move("somebody closes the spill of the living S", ({ server, places }) => {
			server.budget.doubt -= 1;
			places.spill = { ...places.spill!, isClosed: true };
		});
	}
	if (budget.open > 0 && opening === undefined) openingMoves(setup, world, move);
	for (const place of opening === undefined ? (["primary"] as const) : (["primary", "spill"] as const)) {
		generationMoves(setup, world, move, place);
		refreshMoves(setup, world, move, place);
	}
	for (const player of PLAYERS) if (!sessions[player].isGone) sessionMoves(setup, world, move, player);
}

function close(world: World): void {
	world.server = world.places.primary = undefined;
	world.late.push({ kind: "removal" });
}

function openingMoves(setup: Setup, world: Running, move: Move<Running>): void {
	const begin = ({ server }: Running): Opening => {
		server.budget.open -= 1;
		return { kind: "opening", opening: (server.openings += 1) };
	};
	senderOf(
		setup,
		world,
		move,
		"sure",
	)("S opens its spill", begin, (next, _, { opening }) => {
		next.server.opening = opening;
		next.isListed = true;
	});
}

function sessionMoves(setup: Setup, world: Running, move: Move<Running>, player: Player): void {
	const { version: now, confirmed, budget, sessions } = world.server;
	const { isLeaving, isReleaseLogged, written } = sessions[player];
	const write = (kind: SessionWrite["kind"], version: number, isBlind = false): void => {
		if (budget[kind] === 0 || (isBlind && budget.blind === 0)) return;
		const begin = (next: Running): SessionWrite => {
			const session = next.server.sessions[player];
			next.server.budget[kind] -= 1;
			if (isBlind) {
				next.server.budget.blind -= 1;
				next.isOneInstant = false;
			}
			if (kind === "release") session.isLeaving = true;
			if (!session.bases.includes(version)) session.bases.push(version);
			session.written = version;
			return { kind, player, seq: (session.sent += 1), version };
		};
		const label = `S ${kind}s ${player} (version ${version})${isBlind ? " without a generation" : ""}`;
		senderOf(
			setup,
			world,
			move,
			"sure",
		)(label, begin, (next, hasLanded, { seq }) => {
			const session = next.server.sessions[player];
			session.answered = seq;
			session.bases = [version];
			if (!hasLanded || kind === "release") session.isGone = true;
			if (hasLanded) next.saved[player] = version;
		});
	};

	if (isLeaving) {
		write("release", written);
		const loggedRelease = ({ server }: Running): void => {
			server.budget.loggedRelease -= 1;
			server.sessions[player].isReleaseLogged = true;
		};
		if (budget.loggedRelease > 0 && !isReleaseLogged)
			move(`S logs the release of ${player}`, loggedRelease, "sure");
		return;
	}
	const others = setup.story[otherOf(player)];
	const isAhead = confirmed !== undefined && (isSame(others[confirmed], others[now]) || !setup.on.onlyOne);
	if (confirmed !== undefined && confirmed >= written && confirmed !== now) write("save", confirmed);
	write("save", now, !isAhead);
	write("release", now, !isAhead);
}
