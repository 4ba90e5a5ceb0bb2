import { Injections } from "../../../kit/chaos/injections";
import { Fault } from "../../../kit/cloud/faults";
import { SeededRandom } from "../../../kit/cloud/random";
import { STORE } from "../fleet/games";
import { makeFaultPlan } from "../common/faultPlan";
import { outsideEdit } from "./outsideEdit";
import { keyOfSide, PETS, Shop } from "./shop";
import { SIDES, Town } from "./town";

const USERS = [1, 2, 3, 4];
const EDITS = ["earn", "earn", "purchase", "gift", "gift", "save"] as const;
const COMMITS = ["trade", "trade", "lock", "escrow"] as const;
type Click = (typeof EDITS)[number] | (typeof COMMITS)[number] | "mail";

function pick<T extends defined>(random: SeededRandom, list: ReadonlyArray<T>): T {
	return list[random.integer(0, list.size() - 1)];
}

function click(shop: Shop, random: SeededRandom, what: Click, users: ReadonlyArray<number>): void {
	const [user, other] = [pick(random, users), pick(random, USERS)];
	const [side, otherSide] = [pick(random, SIDES), pick(random, SIDES)];
	const actions: Record<Click, () => unknown> = {
		earn: () => shop.earn(user, side),
		purchase: () => shop.give(user, "coins", user, "pets"),
		gift: () => shop.give(user, side, other, otherSide),
		save: () => shop.save(user, side),
		mail: () =>
			side === "coins" && (user + other) % 2 === 1 ? shop.mailInTrade(user, other) : shop.mail(user, other, side),
		trade: () => shop.trade(user, other, side),
		lock: () => shop.payByLock(user),
		escrow: () => shop.payByEscrow(user),
	};
	if (shop.server.alive) shop.server.spawn(actions[what]);
}

/** Makes a server's players click at most `pace` seconds apart. Returns a function that stops them. Does not yield. */
function keepClicking(
	shop: Shop,
	random: SeededRandom,
	clicks: ReadonlyArray<Click>,
	pace: number,
	users = USERS,
): () => void {
	let isOver = false;
	const again = (): void => {
		if (isOver || !shop.server.alive) return;
		click(shop, random, pick(random, clicks), users);
		shop.server.world.after(random.between(0, pace), again);
	};
	again();
	return () => (isOver = true);
}

/** Like {@link keepClicking}, for `seconds`. Yields. */
function play(shop: Shop, random: SeededRandom, clicks: ReadonlyArray<Click>, pace: number, seconds: number): void {
	const stop = keepClicking(shop, random, clicks, pace);
	shop.server.world.wait(seconds);
	stop();
}

/** Sometimes ends the server. Yields. */
function maybeEnd({ server }: Shop, random: SeededRandom): void {
	if (random.chance(0.4)) server.crash();
	else if (random.chance(0.7))
		server.shutdown({ order: pick(random, ["removingFirst", "closeFirst", "closeOnly"] as const) });
}

/** All kinds of actions on two servers, often with random faults, while players move between them. */
function rush(town: Town, random: SeededRandom): void {
	const shops = [town.open(USERS), town.open([])];
	const seconds = random.between(10, 50);
	if (random.chance(0.6))
		makeFaultPlan(town.world, random, seconds, new Injections(town.world, new Set()), {
			isRich: false,
			isBulky: false,
		});
	const clicks = [...EDITS, ...(random.chance(0.7) ? COMMITS : []), ...(random.chance(0.5) ? ["mail" as const] : [])];
	const stops = shops.map((shop) => keepClicking(shop, random, clicks, random.between(0.3, 2)));
	for (const _ of $range(1, 4)) {
		town.world.wait(seconds / 4);
		const [user, to] = [pick(random, USERS), pick(random, shops)];
		if (random.chance(0.6)) for (const shop of shops) if (shop !== to) shop.leave(user);
		to.join(user);
	}
	for (const stop of stops) stop();
	maybeEnd(shops[0], random);
}

/** DataStore calls fail during commits, for all keys or for one. The server may end before the outage does. */
function outage(town: Town, random: SeededRandom): void {
	const shop = town.open(USERS);
	const clicks = [...EDITS, ...EDITS, ...COMMITS];
	play(shop, random, clicks, 1, random.between(1, 8));
	const effect = pick(random, ["failBefore", "failBefore", "loseAnswer", "delay", "hang"] as const);
	const key = random.chance(0.3) ? keyOfSide(pick(random, USERS), "coins") : undefined;
	town.world.faults.add({ service: "DataStore", key, effect, seconds: random.between(3, 12) });
	play(shop, random, clicks, random.between(0.5, 4), random.between(5, 70));
	maybeEnd(shop, random);
}

/** Other servers pay into a large guild by escrow, and one by transactions, while its players give gifts. */
function largeKey(town: Town, random: SeededRandom): void {
	town.fillGuild(random.integer(50_000, 400_000));
	const shop = town.open([1, 2]);
	const stops = [3, 4, 5, 6].map((user) => keepClicking(town.open([user]), random, ["escrow"], 10, [user]));
	town.world.wait(random.between(5, 40));
	stops.push(keepClicking(shop, random, ["lock"], 30, [1]), keepClicking(shop, random, ["gift"], 2, [1, 2]));
	town.world.wait(random.between(10, 40));
	for (const stop of stops) stop();
}

/**
 * A holder cannot save, and loses MemoryStore until it seems to have crashed. Its heartbeats then resume, while the
 * writes of the server that is taking its lock fail or are delayed.
 */
function seemsDead(town: Town, random: SeededRandom): void {
	const { world } = town;
	const [holder, taker] = [town.open([1, 2]), town.open([])];
	for (const store of [PETS, STORE])
		world.faults.add({ service: "DataStore", server: holder.server, store, effect: "failBefore" });
	if (random.chance(0.7)) world.faults.add({ service: "Messaging", op: "Deliver", effect: "drop" });
	world.wait(random.chance(0.4) ? 620 : 15);
	const stop = keepClicking(holder, random, ["earn", "gift"], 1, [1, 2]);
	world.wait(random.between(0, 4));
	holder.server.partition("MemoryStore");
	world.wait(random.between(6, 14));
	taker.join(1);
	const from = world.now() + random.between(0.5, 7);
	const trouble: Partial<Fault> = random.chance(0.5)
		? { effect: "failBefore" }
		: { effect: "delay", seconds: random.between(4, 10) };
	const over = from + random.between(5, 12);
	for (const store of [PETS, STORE])
		world.faults.add({ ...trouble, service: "DataStore", server: taker.server, store, from, until: over } as Fault);
	world.wait(from - world.now() + random.between(0, 4));
	holder.server.heal("MemoryStore");
	world.wait(random.between(15, 50));
	stop();
}

/**
 * One trade of the drop-in, with no dependent edits. One record's calls fail for a long time, or another server takes
 * its lock from the frozen holder.
 */
function lastTrade(town: Town, random: SeededRandom): void {
	const { world } = town;
	const [holder, taker] = [town.open([1, 2]), town.open([])];
	const { server } = holder;
	const [key, freezes] = [keyOfSide(2, "coins"), random.chance(0.5)];
	world.wait(15);
	const failing = world.faults.add({ service: "DataStore", server, key, effect: "failBefore" });
	server.spawn(() => holder.trade(1, 2, "coins"));
	world.wait(freezes ? random.between(0, 8) : random.between(10, 120));
	if (freezes) {
		server.pause();
		taker.join(2);
		world.wait(random.between(15, 30));
		server.resume();
	}
	failing.remove();
	world.wait(40);
	if (!freezes) town.expectCommitted();
}

/** Another server loads a player with `Steal` while MemoryStore fails. The holder has unsaved gifts, and may crash. */
function blindSteal(town: Town, random: SeededRandom): void {
	const { world } = town;
	const [holder, taker] = [town.open([1, 2]), town.open([])];
	for (const _ of $range(1, random.integer(1, 3))) {
		world.wait(random.between(0, 8));
		holder.server.run(() => holder.give(1, "coins", 2, pick(random, SIDES)));
	}
	// A `Steal` may lose the edits that are logged after it has begun.
	world.wait(random.between(8, 15));
	if (random.chance(0.5)) holder.server.crash();
	world.faults.add({
		service: "MemoryStore",
		server: random.chance(0.5) ? taker.server : undefined,
		effect: pick(random, ["failBefore", "failBefore", "throttle", "hang"] as const),
		until: world.now() + random.between(1, pick(random, [5, 40, 120])),
	});
	world.wait(random.between(0, 2));
	taker.server.spawn(() => taker.steal(1));
	world.wait(random.between(10, 80));
}

/** A visit that is long enough for autosaves: with the log, without it, and while MemoryStore is down. */
function longVisit(town: Town, random: SeededRandom): void {
	const { world } = town;
	const shop = town.open(USERS.filter((user) => user <= 2));
	const isDown = random.chance(0.4);
	if (isDown)
		world.faults.add({ service: "MemoryStore", effect: "failBefore", from: world.now() + random.between(0, 60) });
	play(shop, random, ["earn", "purchase", "gift"], 10, isDown ? random.between(150, 250) : random.between(480, 560));
	if (random.chance(0.3)) world.services.memory.memory.flush();
	maybeEnd(shop, random);
}

/** The scenes of the mixed game. Each yields until it is over. */
export const SCENES: ReadonlyArray<readonly [name: string, play: (town: Town, random: SeededRandom) => void]> = [
	["a rush", rush],
	["a rush", rush],
	["an outage", outage],
	["a large key", largeKey],
	["a holder that seems dead", seemsDead],
	["a long visit", longVisit],
	["a last trade", lastTrade],
	["a Steal without MemoryStore", blindSteal],
	["an outside edit after a crash", outsideEdit],
];
