import { Injections } from "../../../kit/chaos/injections";
import { SeededRandom } from "../../../kit/cloud/random";
import { makeFaultPlan } from "../common/faultPlan";
import { drawWorld } from "../common/platforms";
import { endFaults, REJOIN_SECONDS } from "../common/recoveryBound";
import { Findings, SideReport } from "../common/sideGame";
import { idOfMessage, idsOf } from "../differential/apis";
import { Judge } from "../judge/judge";
import { GUILD, IslandServer, Shared, STORES, WINNER } from "./islandServer";
import { payRefunds } from "./shutdownCode";

const ISLANDS = ["Island_1", "Island_2"];
const PLAYERS = ["Player_1", "Player_2", "Player_3"];
const KEYS = [...ISLANDS, ...PLAYERS];
const ORDERS = ["removingFirst", "closeFirst", "closeOnly", "interleaved"] as const;
/** The longest that a write hangs, plus the pause before its retry. */
const SETTLE_SECONDS = 70;

function pick<T extends defined>(random: SeededRandom, list: ReadonlyArray<T>): T {
	return list[random.integer(0, list.size() - 1)];
}

/** Starts a server that pays refunds at shutdown. Its callback is bound before or after Baton's. */
function start(shared: Shared, random: SeededRandom): IslandServer {
	const server = shared.findings.world.startServer();
	const pot = pick(random, [...ISLANDS, GUILD]);
	const bind = (): void => server.platform.bindToClose(() => payRefunds(host, random, shared.findings, pot, PLAYERS));
	const place = pick(random, ["first", "last", "last", "none"]);
	if (place === "first") bind();
	const host: IslandServer = server.run(() => new IslandServer(server, shared));
	if (place === "last") bind();
	return host;
}

/** Makes one random action on a server. Does not yield. */
function act(host: IslandServer, random: SeededRandom): void {
	const [key, other, player] = [pick(random, KEYS), pick(random, KEYS), pick(random, PLAYERS)];
	const transfer = (): boolean => host.profileOf(other) !== undefined && host.edit(key) && host.edit(other);
	const actions: ReadonlyArray<() => unknown> = [
		transfer,
		transfer,
		transfer,
		() => host.edit(key),
		() => host.edit(GUILD),
		() => host.save(key),
		() => host.edit(key) && host.send(player),
		() => host.transact([key, other]),
	];
	if (host.server.alive && !host.server.closing) host.server.spawn(pick(random, actions));
}

/** Moves an island or a player to a server. Does not yield. */
function move(key: string, to: IslandServer): void {
	if (to.server.alive) to.server.spawn(() => to.open(key));
}

/** Plays on two servers, of which the first crashes or shuts down while its players still act. Yields. */
function play(shared: Shared, random: SeededRandom): void {
	const { world } = shared.findings;
	const hosts = [start(shared, random.fork("first")), start(shared, random.fork("second"))];
	const isEmpty = random.chance(0.4);
	for (const key of isEmpty ? ISLANDS : KEYS) move(key, hosts[0]);
	const seconds = random.between(5, 40);
	if (random.chance(0.6))
		makeFaultPlan(world, random, seconds + 20, new Injections(world, new Set()), { isRich: false, isBulky: true });
	const [pace, endsAt] = [random.between(0.3, 2), world.now() + seconds];
	while (world.now() < endsAt) {
		world.wait(random.between(0, pace));
		for (const host of hosts) act(host, random);
		if (random.chance(0.05)) move(pick(random, isEmpty ? ISLANDS : KEYS), pick(random, hosts));
	}
	if (random.chance(0.4)) hosts[0].server.crash();
	else hosts[0].server.shutdown({ order: pick(random, ORDERS) });
	for (const key of KEYS) if (random.chance(0.5)) move(key, hosts[1]);
	world.wait(random.between(0, 30));
}

/** Ends the faults and closes the servers. A new one then loads every key, which shows the judge what is stored. */
function finish(shared: Shared): void {
	const { findings, judge } = shared;
	const { world } = findings;
	endFaults(world);
	world.wait(SETTLE_SECONDS);
	for (const server of [...world.servers]) server.shutdown();
	const server = world.startServer();
	const last = server.run(() => new IslandServer(server, shared));
	const deadline = world.now() + REJOIN_SECONDS;
	const missing = (): Array<string> => [...KEYS, WINNER].filter((key) => last.profileOf(key) === undefined);
	while (!missing().isEmpty() && world.now() < deadline) {
		for (const key of missing()) move(key, last);
		world.wait(5);
	}
	for (const key of missing()) findings.broken(key, "cannot be loaded after the faults have ended");
	judge.finish();
}

/** Plays drivers that only call `load`, and a game that loads, edits and sends in `BindToClose`. */
export function playIslands(seed: number): SideReport {
	const random = new SeededRandom(seed).fork("islands");
	const profile = random.chance(0.7) ? "live" : "fast";
	const switches = { deferredSignals: random.chance(0.5), frames: random.chance(0.7) };
	const findings = new Findings(drawWorld({ seed, profile, maxSeconds: 5000, switches }));
	const stores = [STORES.guilds, STORES.islands, STORES.players];
	const judge = new Judge(findings.world, { stores, idsOf, idOfMessage }, findings);
	let ids = 0;
	const shared: Shared = { findings, judge, attaches: random.chance(0.5), newId: () => `edit${++ids}` };
	return findings.play(`seed ${seed}, its islands game`, () => {
		play(shared, random);
		finish(shared);
	});
}
