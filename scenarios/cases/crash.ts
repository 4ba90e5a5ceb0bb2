import { PRESENCE_MAP } from "../../src/handoff/presence";
import { World } from "../../kit/cloud/world";
import { lostSeconds, playOn } from "./game";
import { Arrival, Host, inGame, OpenHost, Session } from "./host";
import { batonCases, HostCase, settled } from "./hostCase";
import { Ending, Promised } from "./scenario";
import { openingFrame } from "./shownWorld";

const GROUP = "crash";
const [USER, FRIEND] = [7, 8];
const COINS = 25;
/** How long users play before the crash. */
const PLAY_SECONDS = 40;
/** How long the playground shows the game before the crash. */
const LEAD_SECONDS = 2;
/** The coins that one user gives the other, in two updates. */
const GIFT = 10;

/**
 * The limits for a rejoin after a crash. A player may lose only the progress of one heartbeat interval and one write.
 */
const BACK: Promised = { outcome: "joined", fastMaxSeconds: 12, maxSeconds: 13, maxLostSeconds: 3.5 };

/** Joins a user, who earns 25 coins and then keeps playing. Yields. */
function player(host: Host, user = USER): Session {
	const session = inGame(host.join(user));
	session.earn(COINS);
	playOn(host.server, session.play);
	return session;
}

/**
 * Crashes the server between a heartbeat and its log write, when other servers wait longest and the most progress is
 * lost. A server without heartbeats crashes at once, and one whose heartbeats fail after 10 s. Yields until then, and
 * returns the time.
 */
function crash(world: World, { server }: Host): number {
	const beat = { service: "MemoryStore", store: PRESENCE_MAP, op: "SetAsync", server } as const;
	if (world.trace.count(beat) === 0) server.crash();
	else world.faults.add({ ...beat, effect: "crashAfter" });
	world.after(10, () => server.crash());
	world.waitUntil(() => !server.alive);
	return server.endedAt!;
}

/** Returns the result of a rejoin, compared with the user's session `before`. */
function ending(before: Session, answer: Arrival, since: number): Ending {
	const waitSeconds = answer.at - since;
	if ("cause" in answer) return { outcome: "kicked", waitSeconds, since };
	const { coins, played } = answer.session;
	const outcome = coins() === COINS ? "joined" : "stale";
	return { outcome, waitSeconds, lostSeconds: lostSeconds([{ before: before.played(), after: played() }]), since };
}

function playKept(world: World, open: OpenHost): Ending {
	const [first, second] = [open(world), settled(world, open)];
	const before = player(first);
	world.wait(PLAY_SECONDS);
	openingFrame(world, LEAD_SECONDS);
	const since = crash(world, first);
	return ending(before, second.join(USER), since);
}

function freshServer(world: World, open: OpenHost): Ending {
	const first = settled(world, open);
	const before = player(first);
	world.wait(PLAY_SECONDS);
	openingFrame(world, LEAD_SECONDS);
	const since = crash(world, first);
	return ending(before, open(world).join(USER), since);
}

function inOutage(world: World, open: OpenHost): Ending {
	const [first, second] = [open(world), settled(world, open)];
	const before = player(first);
	world.wait(PLAY_SECONDS);
	const outage = world.faults.add({ service: "DataStore", effect: "failBefore" });
	world.trace.note("cloud", "DataStores fail");
	world.wait(PLAY_SECONDS);
	openingFrame(world, LEAD_SECONDS);
	const since = crash(world, first);
	outage.remove();
	world.trace.note("cloud", "DataStores are back");
	return ending(before, second.join(USER), since);
}

function secondPlayer(world: World, open: OpenHost): Ending {
	const [first, second, other] = [open(world), open(world), settled(world, open)];
	player(first, FRIEND);
	const before = player(first);
	world.wait(PLAY_SECONDS);
	crash(world, first);
	inGame(other.join(FRIEND));
	openingFrame(world, 0.5);
	const since = world.now();
	return ending(before, second.join(USER), since);
}

function oneInstant(world: World, open: OpenHost): Ending {
	const [first, second] = [open(world), settled(world, open)];
	const [giver, friend] = [player(first), player(first, FRIEND)];
	for (const session of [giver, friend]) session.save();
	world.wait(PLAY_SECONDS);
	giver.earn(-GIFT);
	friend.earn(GIFT);
	// Only the giver is saved, and the server crashes before its next heartbeat.
	giver.save();
	const since = world.now();
	first.server.crash();
	const answer = second.join(USER);
	const [mine, yours] = [inGame(answer), inGame(second.join(FRIEND))];
	const isWhole = mine.coins() === COINS - GIFT && yours.coins() === COINS + GIFT;
	const lost = lostSeconds([
		{ before: giver.played(), after: mine.played() },
		{ before: friend.played(), after: yours.played() },
	]);
	return { outcome: isWhole ? "kept" : "refused", waitSeconds: answer.at - since, lostSeconds: lost, since };
}

function closeInOutage(world: World, open: OpenHost): Ending {
	const [first, second] = [open(world), settled(world, open)];
	const before = player(first);
	world.wait(PLAY_SECONDS);
	const outage = world.faults.add({ service: "DataStore", effect: "failBefore" });
	world.trace.note("cloud", "DataStores fail");
	openingFrame(world, LEAD_SECONDS);
	first.server.shutdown();
	outage.remove();
	world.trace.note("cloud", "DataStores are back");
	const since = world.now();
	return ending(before, second.join(USER), since);
}

function stallingHandsOver(world: World, open: OpenHost): Ending {
	const [first, second] = [open(world), settled(world, open)];
	const before = player(first);
	world.wait(PLAY_SECONDS);
	const stall = world.faults.add({ service: "DataStore", server: first.server, effect: "failBefore" });
	world.trace.note("cloud", `DataStores fail for ${first.server.name}`);
	world.wait(PLAY_SECONDS);
	const since = world.now();
	const answer = second.join(USER);
	stall.remove();
	return ending(before, answer, since);
}

/** The cases of servers that crash, close or cannot save. */
export const crashRows: ReadonlyArray<HostCase> = [
	{
		id: "crash-play-kept",
		title: "The server crashes: the player loses only seconds",
		promised: BACK,
		body: playKept,
	},
	{
		id: "crash-fresh-server",
		title: "The same, and the next server has just started",
		promised: BACK,
		body: freshServer,
	},
	{
		id: "crash-in-outage",
		title: "DataStores have been down for 40 s when the server crashes",
		promised: BACK,
		body: inOutage,
	},
	{
		id: "crash-second-player",
		title: "One player of the crashed server is back: the next does not have to wait",
		promised: { ...BACK, fastMaxSeconds: 0.5, maxSeconds: 2.5 },
		body: secondPlayer,
	},
	{
		id: "crash-one-instant",
		title: "One side of a transfer is saved, and the server crashes: nothing is duplicated or lost",
		promised: { ...BACK, outcome: "kept" },
		body: oneInstant,
	},
	{
		id: "close-in-outage",
		title: "The server shuts down during a DataStore outage: changes under 1 KB per player survive",
		promised: { ...BACK, maxLostSeconds: 0.1 },
		body: closeInOutage,
	},
	{
		id: "stalling-hands-over",
		title: "The server is running but cannot save: it hands the player over without a loss",
		promised: { outcome: "joined", fastMaxSeconds: 2, maxSeconds: 6, maxLostSeconds: 0.1 },
		body: stallingHandsOver,
	},
];

export const crashCases = batonCases(GROUP, crashRows);
