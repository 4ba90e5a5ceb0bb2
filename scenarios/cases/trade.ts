import { trade } from "../../src/transaction/trade";
import { FaultHandle } from "../../kit/cloud/faults";
import { World } from "../../kit/cloud/world";
import { allOrNothing } from "./operation";
import { GameData, GameServer, joined, lostSeconds, playOn } from "./game";
import { Ending, Outcome, defineScenario } from "./scenario";
import { beginOperation, confirmOperation, openingFrame } from "./shownWorld";

const GROUP = "trade";
const [A, B, FRIEND] = [1, 2, 3];
const OUTAGE_SECONDS = 20;
/** The coins that player A pays player B. */
const PRICE = 10;
const STORE = "PlayerData";

/** Joins two players on one server, and saves each with 100 coins. */
function twoTraders(world: World) {
	const host = new GameServer(world);
	world.wait(20);
	const [a, b] = [A, B].map((user) => joined(host.join(user)));
	for (const profile of [a, b]) {
		host.earn(profile, 100);
		host.server.run(() => profile.save()).unwrap();
	}
	openingFrame(world, 0.3, "trade");
	return { host, a, b };
}

type Traders = ReturnType<typeof twoTraders>;

function pay({ host, a, b }: Traders, id?: string) {
	beginOperation<GameData>(host.server.world, ({ stored }) =>
		allOrNothing("trade", [
			[stored(A).coins, 100, 100 - PRICE],
			[stored(B).coins, 100, 100 + PRICE],
		]),
	);
	const result = trade(
		a,
		b,
		(mine, yours) => [
			{ ...mine, coins: mine.coins - PRICE },
			{ ...yours, coins: yours.coins + PRICE },
		],
		{ id },
	);
	if (result.success && result.value === "committed") confirmOperation(host.server.world);
	return result;
}

/** Loads both traders on a new server. */
function onFreshServer(world: World, traders: Traders): Pick<Ending, "outcome" | "lostSeconds"> {
	const fresh = new GameServer(world);
	const [a, b] = [A, B].map((user) => fresh.joinUntilIn(user, 1, 400));
	if (!("profile" in a) || !("profile" in b)) return { outcome: "refused" };
	const lost = lostSeconds([
		{ before: traders.a.data.played, after: a.profile.data.played },
		{ before: traders.b.data.played, after: b.profile.data.played },
	]);
	return { outcome: tradedOf(world, a.profile.data.coins, b.profile.data.coins), lostSeconds: lost };
}

/** Returns what was traded, if both agree. */
function tradedOf(world: World, mine: number, yours: number): Outcome {
	const store = world.store(STORE);
	const isClean = [A, B].every((user) => {
		const record = store.get(`Player_${user}`) as { Meta: { PendingTransaction?: unknown } };
		return record.Meta.PendingTransaction === undefined;
	});
	if (!isClean) return "unknown";
	if (mine === 100 - PRICE && yours === 100 + PRICE) return "committed";
	return mine === 100 && yours === 100 ? "aborted" : "refused";
}

function committed(world: World): Ending {
	const traders = twoTraders(world);
	const since = world.now();
	const result = traders.host.server.run(() => pay(traders));
	const upTo = world.now();
	const moved = traders.a.data.coins === 100 - PRICE && traders.b.data.coins === 100 + PRICE;
	const isDone = result.success && result.value === "committed" && moved;
	return { outcome: isDone ? "committed" : "refused", waitSeconds: upTo - since, since, upTo };
}

function closeDuringTrade(world: World): Ending {
	const traders = twoTraders(world);
	const { host, a, b } = traders;
	const friend = joined(host.join(FRIEND));
	host.tellCoins("at the start", [a, b, friend]);
	const outage = world.faults.add({ service: "DataStore", effect: "failBefore" });
	world.trace.note("cloud", "DataStores fail");
	world.trace.note(host.server.name, `${a.key} pays ${b.key} ${PRICE} coins by a trade`);
	host.server.spawn(() => pay(traders));
	world.wait(1);
	const all = b.data.coins;
	host.server.run(() => [b.increment("coins", -all), friend.increment("coins", all)]);
	world.trace.note(host.server.name, `${b.key} gives all ${all} coins to ${friend.key}`);
	host.tellCoins("not saved yet", [a, b, friend]);
	playOn(host.server, () => b.active && host.play(b));
	world.wait(OUTAGE_SECONDS);
	host.server.shutdown();
	outage.remove();
	world.trace.note("cloud", "DataStores are back");
	const since = world.now();
	const fresh = new GameServer(world);
	const payee = joined(fresh.join(B));
	const { data } = payee;
	const waitSeconds = world.now() - since;
	const [payer, receiver] = [A, FRIEND].map((user) => joined(fresh.join(user)));
	const isWhole = payer.data.coins === 100 - PRICE && data.coins === 0 && receiver.data.coins === 100 + PRICE;
	if (isWhole) world.trace.note(fresh.server.name, "has committed the trade, and kept the gift");
	fresh.tellCoins("at the end", [payer, payee, receiver]);
	const lost = lostSeconds([{ before: b.data.played, after: data.played }]);
	return { outcome: isWhole ? "committed" : "refused", waitSeconds, lostSeconds: lost, since };
}

function duplicateId(world: World): Ending {
	const traders = twoTraders(world);
	traders.host.server.run(() => pay(traders, "gift-1")).unwrap();
	const since = world.now();
	const again = traders.host.server.run(() => pay(traders, "gift-1"));
	const isDuplicate = again.success && again.value === "committed" && traders.a.data.coins === 100 - PRICE;
	return { outcome: isDuplicate ? "duplicate" : "refused", waitSeconds: world.now() - since, since };
}

/**
 * Selects the trade's write after which the server crashes, counted for one participant or in the order of all writes.
 */
interface LastWrite {
	readonly nth: number;
	readonly of?: number;
}

/**
 * Returns a case whose server crashes right after the write `last`. A parallel write that is still in flight is lost.
 */
function interrupted(last: LastWrite): (world: World) => Ending {
	return (world) => {
		const traders = twoTraders(world);
		const since = world.now();
		const crash = crashAfter(world, traders, last);
		playBoth(traders);
		traders.host.server.spawn(() => pay(traders));
		world.waitUntil(() => crash.hits > 0, 60);
		const crashedAt = world.now();
		return { ...onFreshServer(world, traders), waitSeconds: world.now() - crashedAt, since };
	};
}

function playBoth({ host, a, b }: Traders): void {
	for (const profile of [a, b]) playOn(host.server, () => host.play(profile));
}

function crashAfter(world: World, { host }: Traders, { nth, of }: LastWrite): FaultHandle {
	const fault = { service: "DataStore", store: STORE, server: host.server, durableOnly: true, nth } as const;
	if (of === undefined) return world.faults.add({ ...fault, effect: "crashAfter" });
	const sibling = of === A ? B : A;
	world.faults.add({ ...fault, key: `Player_${sibling}`, effect: "hang" });
	return world.faults.add({ ...fault, key: `Player_${of}`, effect: "crashAfter" });
}

function lostDecisionAnswer(world: World): Ending {
	const traders = twoTraders(world);
	const since = world.now();
	world.faults.add({ service: "DataStore", durableOnly: true, nth: 4, count: 1, effect: "loseAnswer" });
	const result = traders.host.server.run(() => pay(traders));
	const isDone = result.success && result.value === "committed";
	return { outcome: isDone ? "committed" : "refused", waitSeconds: world.now() - since, since };
}

function crashTakeover(world: World): Ending {
	const traders = twoTraders(world);
	const fresh = new GameServer(world);
	world.wait(20);
	const since = world.now();
	const crash = crashAfter(world, traders, { nth: 3 });
	playBoth(traders);
	traders.host.server.spawn(() => pay(traders));
	world.waitUntil(() => crash.hits > 0, 60);
	const crashedAt = world.now();
	const answer = fresh.join(A);
	const { coins, played: after } = "profile" in answer ? answer.profile.data : { coins: 0, played: undefined };
	const lost = lostSeconds([{ before: traders.a.data.played, after }]);
	const outcome = coins === 100 ? "aborted" : "refused";
	return { outcome, waitSeconds: answer.at - crashedAt, lostSeconds: lost, since };
}

/** The points at which a trade is interrupted, each with the outcome that the specification requires. */
const INTERRUPTED: ReadonlyArray<readonly [title: string, outcome: Outcome, last: LastWrite]> = [
	["the journal is created", "aborted", { nth: 1 }],
	["A is prepared", "aborted", { nth: 1, of: A }],
	["B is prepared", "aborted", { nth: 3 }],
	["the decision", "committed", { nth: 4 }],
	["A is settled", "committed", { nth: 2, of: A }],
	["B is settled", "committed", { nth: 6 }],
];

export const tradeCases = [
	defineScenario(
		"trade-committed",
		GROUP,
		"Two players trade: six writes in four rounds, and one removal",
		{ outcome: "committed", maxSeconds: 3 },
		committed,
	),
	...INTERRUPTED.map(([title, outcome, last], index) =>
		defineScenario(
			`trade-interrupted-${index + 1}`,
			GROUP,
			`The server crashes after ${title} (write ${index + 1}); both load on a fresh server`,
			{ outcome, maxSeconds: 30 },
			interrupted(last),
		),
	),
	defineScenario(
		"trade-lost-decision-answer",
		GROUP,
		"The commit succeeds but its response is lost: the trade finds out that it is committed",
		{ outcome: "committed", maxSeconds: 4 },
		lostDecisionAnswer,
	),
	defineScenario(
		"trade-crash-takeover",
		GROUP,
		"The server crashes between prepare and decision: the next server resolves the trade",
		{ outcome: "aborted", minSeconds: 9, maxSeconds: 16 },
		crashTakeover,
	),
	defineScenario(
		"close-during-trade",
		GROUP,
		"A server shuts down while an outage holds up a trade: the next server commits it, and no coin is duplicated or lost",
		{ outcome: "committed", maxSeconds: 16, maxLostSeconds: 0 },
		closeDuringTrade,
	),
	defineScenario(
		"trade-duplicate-id",
		GROUP,
		"A trade id that has committed is not applied again",
		{ outcome: "duplicate", maxSeconds: 0.1 },
		duplicateId,
	),
];
