import { UNJUDGED, WALLETS } from "../oracle/oracle";
import { keyOf } from "../main/lobby";
import { StoredTails, TAILS } from "../common/tailLog";
import { Drill, Stage } from "./stage";

/**
 * The time for a handoff by logged release: a request, a second for the release, the logged release, the reply and a
 * load. The first request may arrive before the holder has subscribed.
 */
const LOGGED_HOP_SECONDS = 10;

/**
 * MemoryStore loses its data. A holder's heartbeats resume later than the others', but too soon for it to count as
 * crashed.
 */
function lostMap(stage: Stage): void {
	const { world, random, holder, other } = stage;
	stage.keepEarning(holder);
	stage.dropMessages();
	const beats = () => world.trace.select({ server: holder.server, op: "SetAsync", outcome: "ok" }).size();
	const before = beats();
	world.waitUntil(() => beats() > before, 10);
	world.services.memory.memory.flush();
	for (const user of [1, 2, 3]) world.after(random.between(0, 2), () => other.join(user));
	const op = random.chance(0.6) ? "SetAsync" : undefined;
	stage.fail(random.between(4.5, 6), { service: "MemoryStore", op, server: holder.server, effect: "failBefore" });
	// A save needs a log write first, even between two heartbeats.
	stage.wait(0, 0.3);
	const [saver] = holder.playersOf(4);
	if (random.chance(0.6)) holder.server.spawn(() => [holder.earn(saver), holder.save(saver)]);
	stage.wait(10, 20);
}

/** A holder loses MemoryStore for longer than its heartbeat takes to expire, but can still save. */
function cutOff(stage: Stage): void {
	const { random, holder, other } = stage;
	stage.keepEarning(holder);
	stage.dropMessages();
	stage.fail(random.between(8, 40), {
		service: "MemoryStore",
		server: holder.server,
		effect: stage.pick(["failBefore", "hang"] as const),
	});
	for (const user of [1, 2, 3]) {
		stage.wait(0, 8);
		other.join(user);
	}
	stage.wait(10, 20);
}

/** Tools load records that are in use, and users move between servers while old release requests are redelivered. */
function echoes(stage: Stage): void {
	const { world, random, holder, other } = stage;
	world.faults.add({ service: "Messaging", op: "Deliver", effect: "duplicate", seconds: random.between(3, 15) });
	for (const lobby of [holder, other]) {
		stage.keepEarning(lobby);
		lobby.server.spawn(() => lobby.loadByHand(keyOf(random.integer(3, 4)), false, 1, true));
	}
	for (const _ of $range(1, 4)) {
		stage.move(random.integer(1, 2), stage.pick([holder, other]));
		stage.wait(1, 6);
	}
	stage.wait(5, 15);
}

/** A holder cannot save, so it uses logged releases. The user moves back and forth, and to a third server. */
function loggedReleases(stage: Stage): void {
	const { world, random, holder, other } = stage;
	const { server } = holder;
	const lobbies = [holder, other, stage.open()];
	for (const lobby of lobbies) stage.keepEarning(lobby);
	const effect = stage.pick(["failBefore", "failBefore", "hang", "landLate"] as const);
	const outage = world.faults.add({ service: "DataStore", store: WALLETS, server, effect, seconds: 20 });
	stage.wait(0, 5);
	stage.move(1, other);
	const since = world.now();
	while (stage.profileOf(other, 1) === undefined && world.now() - since < LOGGED_HOP_SECONDS) world.wait(0.25);
	if (stage.profileOf(other, 1) === undefined)
		stage.oracle.broken(keyOf(1), "a holder that cannot save keeps its player out");
	if (random.chance(0.5)) outage.remove();
	stage.move(1, holder);
	for (const _ of $range(1, 3)) {
		stage.wait(1, 8);
		if (random.chance(0.2)) stage.dropMessages();
		stage.move(1, stage.pick([other, ...lobbies]));
	}
	stage.wait(1, 12);
}

/**
 * A release is stored, but its response is late, often while a job of the game uses the spare request budget. The user
 * plays and trades on another server, and returns to the first while its requests fail.
 */
function lateResponse(stage: Stage): void {
	const { random, holder, other } = stage;
	const { server } = holder;
	const { dataStores } = server;
	const spared = random.integer(2, 10);
	const spend = (): void => {
		const budget = dataStores.GetRequestBudgetForRequestType("StandardWrite");
		for (const _ of $range(1, budget - spared))
			server.spawn(() => pcall(() => dataStores.GetDataStore("Job").SetAsync(UNJUDGED, 0)));
	};
	if (random.chance(0.7)) stage.keepDoing(holder, 1, spend);
	holder.earn(holder.playersOf(1)[0]);
	stage.wait(1, 5);
	const record = { service: "DataStore", store: WALLETS, key: keyOf(1), server } as const;
	const seconds = random.between(30, 60);
	stage.fail(random.between(25, 90), { ...record, effect: "delay", stage: "respond", seconds });
	holder.leave(holder.playersOf(1)[0]);
	stage.wait(0, 20);
	other.join(1);
	stage.move(2, other);
	stage.wait(5, 15);
	const [a, b] = [stage.profileOf(other, 1), stage.profileOf(other, 2)];
	for (const player of other.server.players()) other.earn(player);
	if (a !== undefined && b !== undefined) other.server.spawn(() => other.commits.trade(a, b));
	stage.wait(2, 10);
	for (const player of other.playersOf(1)) other.leave(player);
	stage.wait(10, random.chance(0.8) ? 120 : 600);
	const effect = stage.pick(["failBefore", "failBefore", "hang", "loseAnswer"] as const);
	stage.fail(20, { ...record, effect, count: random.integer(1, 3) });
	holder.join(1);
	stage.keepEarning(holder);
	stage.wait(5, 25);
}

/** A holder freezes until it seems to have crashed, and resumes while the write that takes its lock is in flight. */
function returning(stage: Stage): void {
	const { world, random, holder, other } = stage;
	const { server } = holder;
	stage.keepEarning(holder);
	stage.dropMessages();
	stage.wait(4, 8);
	server.pause();
	stage.wait(0, 10);
	other.join(1);
	const since = world.now();
	const isClosed = () => world.trace.select({ server: other.server, op: "UpdateAsync", key: server.jobId, since });
	while (isClosed().isEmpty() && world.now() - since < 15) world.wait(0.05);
	const seconds = random.between(0, 15);
	stage.fail(2, { service: "DataStore", store: WALLETS, server: other.server, effect: "delay", seconds });
	stage.wait(0, 3);
	// The holder's writes often fail, since renewing its lock would void the proof that it has stopped.
	if (random.chance(0.6)) stage.fail(20, { service: "DataStore", store: WALLETS, server, effect: "failBefore" });
	server.resume();
	stage.wait(1, 20);
	if (random.chance(0.5)) server.crash();
}

/**
 * Log writes are applied late or twice, and then their server crashes. At first, the server that takes its locks cannot
 * reach the spill.
 */
function lateTails(stage: Stage): void {
	const { random, holder, other } = stage;
	const { server } = holder;
	stage.keepEarning(holder, random.between(0, 0.3));
	for (const service of ["MemoryStore", "DataStore"] as const) {
		const [effect, seconds] = [stage.pick(["duplicate", "landLate"] as const), random.between(3, 10)];
		stage.fail(random.between(0, 15), { service, store: TAILS, server, effect, seconds, chance: 0.4 });
	}
	stage.wait(10, 25);
	server.crash();
	const effect = stage.pick(["failBefore", "hang", "loseAnswer"] as const);
	stage.fail(random.between(0, 40), { service: "DataStore", store: TAILS, server: other.server, effect });
	stage.wait(0, 12);
	for (const user of [1, 2]) other.join(user);
	stage.wait(10, 30);
}

/**
 * A crashed server's players do not return. One is erased, and either the sweep's record calls or its key listings
 * fail.
 */
function sweep(stage: Stage): void {
	const { world, random, holder, other } = stage;
	const { server } = holder;
	stage.keepEarning(holder);
	const erased = server.run(() => holder.driver.load(UNJUDGED).unwrap());
	server.run(() => erased.update((data) => ({ ...data, coins: 0 })));
	stage.wait(5, 15);
	server.crash();
	stage.wait(12, 20);
	const hasTail = (): boolean => {
		const spill = world.store(TAILS).get<StoredTails>(server.jobId);
		return spill !== undefined && [...spill.T].some(([, tails]) => tails.has(UNJUDGED));
	};
	if (other.server.run(() => other.driver.erase(UNJUDGED)).success && hasTail())
		stage.oracle.broken(UNJUDGED, "an erased player's tail is in the spill");
	const isOld = random.chance(0.5);
	if (isOld) world.faults.add({ service: "DataStore", op: "ListKeysAsync", effect: "failBefore" });
	else world.faults.add({ service: "DataStore", store: WALLETS, effect: "failBefore" });
	world.wait(isOld ? 1800 : random.between(900, 1500));
	if (isOld && world.store(TAILS).info(server.jobId) !== undefined)
		stage.oracle.broken(server.jobId, "no sweep finds a crashed server within 30 minutes");
}

export const LOCK_DRILLS: ReadonlyArray<Drill> = [
	{ name: "a lost map", play: lostMap },
	{ name: "a holder without MemoryStore", play: cutOff },
	{ name: "tools and late requests", play: echoes },
	{ name: "logged releases", play: loggedReleases },
	{ name: "a late response to a release", play: lateResponse },
	{ name: "a holder that returns", play: returning, bulkyShare: 0.5 },
	{ name: "late tails", play: lateTails, bulkyShare: 0.7 },
	{ name: "a sweep", play: sweep, bulkyShare: 0.6, awaitsSweep: true },
];
