import type { Move } from "../engine/model.ts";
import { abandon, flightMoves } from "./flights.ts";
import type { Answer, Budget, Ids, Session, SessionWrite, Setup, World } from "./state.ts";
import { without } from "./state.ts";
import { recovered, take } from "./view.ts";

/** The first id for the effects of the holder's own transactions, above all message ids. */
const TRANSACTIONS = 90;

/** The moves of a server that holds the player's lock, or may acquire it. */
export function holderMoves(setup: Setup, world: World, move: Move<World>, server: number): void {
	const { isDead, session } = world.servers[server]!;
	const { budget, record } = world;
	const name = `server ${server + 1}`;
	if (isDead) return;
	const steals = record.lock !== undefined && !world.servers[record.lock.server]!.isDead;
	if (session === undefined && budget.join > 0 && (!steals || budget.steal > 0)) {
		move(`${name}: loads`, (next) => {
			next.budget.join -= 1;
			if (steals) next.budget.steal -= 1;
			load(setup, next, server);
		});
	}
	if (budget.crash > 0) {
		move(`${name}: crashes`, (next) => {
			next.budget.crash -= 1;
			abandon(next, session?.flight);
			next.servers[server] = { isDead: true };
		});
	}
	if (session === undefined) return;
	sessionMoves(setup, world, move, server);
	flightMoves(setup, world, move, {
		name,
		flightIn: ({ servers }) => servers[server]!.session?.flight,
		hear: (next, write, answer) => hear(setup, next, write, answer),
	});
}

function ignoresInbox({ lacksMessage }: Setup, server: number): boolean {
	return lacksMessage === true && server === 0;
}

function load(setup: Setup, world: World, server: number): void {
	const { record } = world;
	if (record.pending !== undefined) world.holderMarker ??= "aborted";
	const memory = recovered(setup, world, world.tail);
	if (!ignoresInbox(setup, server)) take(setup, memory, record.inbox, world.senderMarker);
	if (record.pending !== undefined && world.holderMarker === "committed") record.data = record.pending;
	const token = world.nextToken++;
	record.lock = { server, token, seq: 0 };
	record.pending = record.releasedToken = record.revert = undefined;
	world.servers[server]!.session = {
		...memory,
		knownIds: [...new Set([...memory.knownIds, ...record.knownIds])],
		inboxAtLoad: record.inbox,
		token,
		sent: 0,
		answered: -1,
		isLeaving: false,
		hasFailed: false,
	};
}

function sessionMoves(setup: Setup, world: World, move: Move<World>, server: number): void {
	const { on } = setup;
	const { flight, transaction, taken, aborted, decided, isLeaving, hasFailed, read } =
		world.servers[server]!.session!;
	const act = (label: string, change: (session: Session, next: World) => void, cost?: keyof Budget): void => {
		if (cost !== undefined && world.budget[cost] === 0) return;
		move(`server ${server + 1}: ${label}`, (next) => {
			if (cost !== undefined) next.budget[cost] -= 1;
			change(next.servers[server]!.session!, next);
		});
	};
	const write = (session: Session, kind: SessionWrite["kind"], outcome?: Ids): void => {
		if (on.number || !session.hasFailed || kind !== "save") session.sent += 1;
		if (kind === "release" || kind === "unlock") session.isLeaving = true;
		const { token, sent: seq, answered, adopts, data } = session;
		const inbox = on.merge ? undefined : session.inboxAtLoad;
		const view = { data, taken, aborted, decided, outcome, inbox };
		session.flight = { write: { kind, server, token, seq, answered, adopts, ...view } };
	};
	const prepare = (session: Session, next: World): void => {
		next.holderMarker = undefined;
		session.transaction = {};
		write(session, "prepare", [...session.data, TRANSACTIONS + world.budget.transaction]);
	};
	const adopt = (session: Session, next: World): void => {
		const fresh = { token: next.nextToken++, sent: 0, answered: -1, isLeaving: false, hasFailed: false };
		write(Object.assign(session, fresh, { adopts: session.token }), "save");
	};
	const keepTail = ({ token, sent, data }: Session, next: World): void => {
		next.tail = { token, seq: sent, data, taken };
	};

	if (flight === undefined && transaction === undefined) {
		if (!isLeaving && (taken.length > 0 || aborted.length > 0 || decided))
			act("saves", (own) => write(own, "save"));
		act("releases", (own) => write(own, "release"));
		if (!isLeaving && taken.length > 0) act("renews its lock", (own) => write(own, "touch"), "touch");
		if (!isLeaving && !decided) act("begins a transaction", prepare, "transaction");
		if (isLeaving && hasFailed) act("adopts the profile", adopt, "adopt");
		act("writes a tail", keepTail, "tail");
	}
	if (!ignoresInbox(setup, server) && !read && !isLeaving && world.record.inbox.length > 0) {
		act("reads the inbox", (own) => (own.read = world.record.inbox), "look");
	}
	if (read !== undefined && (transaction === undefined || !on.held)) {
		act("takes what it has read", (own) => {
			if (!isLeaving) take(setup, own, read, world.senderMarker);
			own.read = undefined;
		});
	}
	const outcome = transaction?.outcome;
	if (outcome === undefined) return;
	if (flight === undefined) act("closes, and waits no longer", (own) => write(own, "unlock"), "cut");
	act("commits", (own, next) => {
		own.decided = next.holderMarker ??= "committed";
		if (own.decided === "committed") own.data = outcome;
		own.transaction = undefined;
	});
}

function hear(setup: Setup, world: World, write: SessionWrite, answer: Answer | "error"): void {
	const { kind, found } = write;
	const server = world.servers[write.server]!;
	const session = server.session!;
	session.flight = undefined;
	session.hasFailed = answer === "error";
	if (answer === "lost" || (answer === "ok" && (kind === "release" || kind === "unlock"))) {
		server.session = undefined;
	} else if (answer === "ok") {
		session.answered = write.seq;
		session.adopts = undefined;
		if (kind === "prepare") session.transaction = { outcome: write.outcome };
		if (kind === "save") session.decided = undefined;
		if (kind === "save" && found !== undefined) {
			const inbox = found.map((id) => ({ id, isBound: false }));
			take(setup, session, inbox, undefined);
			session.taken = without(session.taken, found);
		}
		if (kind === "touch" || (kind === "prepare" && !setup.on.prepare)) return;
		session.taken = setup.on.answered ? without(session.taken, write.taken) : [];
		session.aborted = without(session.aborted, write.aborted);
	} else if (kind === "prepare") {
		session.decided = world.holderMarker ??= "aborted";
		session.transaction = undefined;
	}
}
