import type { Move } from "../engine/model.ts";
import { isSame } from "../engine/values.ts";
import { makeGeneration } from "./generations.ts";
import { ADOPTED, type Running, type ServerBudget, type Session, type SessionWrite, type Setup } from "./state.ts";
import { free, senderOf } from "./stores.ts";
import { otherOf, type Player } from "./stories.ts";

/** Saves, releases, logged releases and adoptions of one session of S. */
export function sessionMoves(setup: Setup, world: Running, move: Move<Running>, player: Player): void {
	const { on, story } = setup;
	const { server } = world;
	const { version, confirmed } = server;
	const { isGone, isLeaving, loggedRelease, underWay, written, token } = server.sessions[player];
	const spend = (
		what: keyof ServerBudget,
		label: string,
		change: (next: Running, session: Session) => void,
	): void => {
		if (server.budget[what] === 0) return;
		move(label, (next) => {
			next.server.budget[what] -= 1;
			change(next, next.server.sessions[player]);
		});
	};
	const save = (label: string, which: number): void =>
		spend("save", label, (_, session) => begin(setup, session, { kind: "save", player, version: which }));
	if (isGone) return;

	// The model also logs releases during a transaction. Baton does not, but it would be safe.
	if (!server.underWay && !loggedRelease && (isLeaving || server.isCommitting)) {
		spend("loggedRelease", `S logs the release of ${player}`, (next, session) => {
			if (!isLeaving) session.written = version;
			session.loggedRelease = "sent";
			session.isLeaving = true;
			makeGeneration(setup, next.server);
		});
	}
	if (underWay !== undefined) return answerMoves(setup, world, move, underWay);
	if (server.isCommitting) return;

	const mayStart = server.underWay === undefined || !on.alone;
	const logged = on.ahead ? confirmed : version;
	// If no other player has changed since the newest generation, the current data can be saved without a new one.
	const others = story.versions[otherOf(player)];
	const isLone = mayStart && confirmed !== undefined && isSame(others[confirmed], others[version]);
	if (!isLeaving && mayStart && logged !== undefined && (logged >= written || !on.after)) {
		save(`S saves ${player}`, logged);
	}
	if (!isLeaving && isLone && confirmed !== version) save(`S saves ${player} as of now`, version);
	if (isLeaving || isLone || (mayStart && logged === version)) {
		spend("release", `S releases ${player}`, (_, session) => {
			begin(setup, session, { kind: "release", player, version: isLeaving ? written : version });
			session.isLeaving = true;
		});
	}
	if (loggedRelease) save(`S withdraws the flag of ${player}`, written);
	if (isLeaving) spend("adopt", `${player} is back on S`, (next) => adopt(setup, next, player));
	if (token !== ADOPTED && world.records[player].lock?.token === ADOPTED) {
		move(`S clears the lock of ${player} that came late`, (next) => {
			free(next.records[player], ADOPTED);
			next.server.sessions[player].isGone = true;
		});
	}
	if (!isLeaving && confirmed === undefined && !server.underWay) {
		spend("blind", `S saves ${player} without a generation`, (next, session) => {
			next.isOneInstant = false;
			begin(setup, session, { kind: "save", player, version });
		});
	}
}

function begin({ on }: Setup, session: Session, write: Pick<SessionWrite, "kind" | "player" | "version">): void {
	const { token, earlier, loggedRelease, bases } = session;
	const isLockOnly = (loggedRelease !== undefined && !on.withData) || undefined;
	session.underWay = { ...write, token, seq: (session.sent += 1), adopts: earlier?.token, isLockOnly };
	session.written = write.version;
	if (!bases.includes(write.version)) bases.push(write.version);
}

function adopt(setup: Setup, world: Running, player: Player): void {
	const { on } = setup;
	const session = world.server.sessions[player];
	const { token, answered, sent, written, loggedRelease } = session;
	if (on.word && (on.sent ? loggedRelease !== undefined : loggedRelease === "answered")) {
		const adoption = { token: ADOPTED, seq: 1, adopts: token, isAwaited: true } as const;
		session.underWay = { kind: "save", player, version: written, ...adoption };
		return;
	}
	world.isAdopted[player] = true;
	if (world.records[player].lock === undefined) world.isExempt[player] = true;
	session.earlier = { token, from: answered, to: sent };
	goOnUnder(session, 0);
	begin(setup, session, { kind: "save", player, version: world.server.version });
}

function goOnUnder(session: Session, seq: number): void {
	session.token = ADOPTED;
	session.sent = session.answered = seq;
	session.loggedRelease = session.isLeaving = undefined;
}

function answerMoves(setup: Setup, world: Running, move: Move<Running>, write: SessionWrite): void {
	const { kind, player, seq, version } = write;
	const onAnswer = (next: Running, hasLanded: boolean): void => {
		const session = next.server.sessions[player];
		session.underWay = undefined;
		if (!hasLanded || kind === "release") session.isGone = true;
		if (!hasLanded) return;
		if (write.isAwaited) goOnUnder(session, seq);
		session.answered = seq;
		session.earlier = undefined;
		session.bases = [version];
		if (kind === "prepare") session.prepare = "answered";
		if (!write.isLockOnly) next.saved[player] = Math.max(next.saved[player], version);
	};
	senderOf(setup, world, move)(`${kind} #${seq} of ${player} (version ${version})`, write, onAnswer, (next) => {
		const session = next.server.sessions[player];
		session.underWay = undefined;
		if (kind === "prepare") session.prepare = "unanswered";
	});
}
