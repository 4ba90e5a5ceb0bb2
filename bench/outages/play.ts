import { Server } from "../../kit/cloud/server";
import { World } from "../../kit/cloud/world";
import { health } from "../../src";
import { TAILS_NAME } from "../../src/wal/generation";
import { fillMemory } from "../strain";
import { writeRate } from "../writeRate";
import { PetGame } from "./petGame";
import { OutageCase, OutageEvent, OutageResult, Trouble } from "./plan";
import { OpenPetStore, PetProfile, PetStore } from "./stores";

export const REJOIN_SECONDS = 3;
const LINGER_SECONDS = 60;
/** DataStores return this long after the event, since nobody can join without them. */
export const OUTAGE_END_SECONDS = 40;
/** Players give up after this: a little more than the longest expiry of a lock. */
const PATIENCE_SECONDS = 660;

/** How a case is played. */
export interface OutageSetup {
	/** The library of the server in trouble, and of the one that its players join. */
	readonly first: OpenPetStore;
	readonly second: OpenPetStore;
	readonly pets: number;
	readonly healthySeconds: number;
	/** Ends every trouble at the event, so that an outdated entry in MemoryStore is readable again. */
	readonly healsAtEvent?: boolean;
	/** From the event to the end of a DataStore outage. Default: after a closing server is gone. */
	readonly outageEndSeconds?: number;
}

/** One player's return. */
export interface Return {
	readonly user: number;
	kicks: number;
	at?: number;
	data?: ReturnType<PetProfile["data"]>;
}

/** Starts the troubles that begin during play. */
function begin(trouble: Trouble, server: Server): void {
	const { faults } = server.world;
	if (trouble === "MemoryStore down") faults.add({ service: "MemoryStore", effect: "failBefore" });
	else if (trouble === "MemoryStore hangs") faults.add({ service: "MemoryStore", effect: "hang" });
	else if (trouble === "MemoryStore full later") fillMemory(server.world);
	else if (trouble === "MemoryStore half throttled")
		faults.add({ service: "MemoryStore", effect: "throttle", chance: 0.5 });
	else if (trouble === "DataStores down") faults.add({ service: "DataStore", effect: "failBefore" });
	else if (trouble === "DataStores down on one server")
		faults.add({ service: "DataStore", effect: "failBefore", server });
	else if (trouble === "DataStores down, and log writes land but time out") {
		faults.add({ service: "DataStore", store: TAILS_NAME, effect: "delay", stage: "respond", seconds: 9 });
		faults.add({ service: "DataStore", exceptStore: TAILS_NAME, effect: "failBefore" });
	}
	// Messages are lost without an error, since ProfileStore cannot load at all if the calls throw.
	else if (trouble === "MessagingService down") faults.add({ service: "Messaging", op: "Deliver", effect: "drop" });
}

/** Starts the event. Does not yield. */
export function cause(event: OutageEvent, server: Server): void {
	const { world } = server;
	if (event === "crash") server.crash();
	else if (event === "shutdown") coroutine.wrap(() => server.shutdown())();
	else
		world.after(event === "hop" ? LINGER_SECONDS : 0, () => server.players().forEach((each) => server.leave(each)));
}

/** Has a user join after 3 s, and again after every kick. Does not yield. */
export function rejoin(server: Server, store: PetStore, user: number, state: Return = { user, kicks: 0 }): Return {
	const { world } = server;
	world.after(REJOIN_SECONDS, () => {
		const player = server.join(user);
		server.spawn(() => {
			state.data = store.load(player)?.data();
			if (state.data !== undefined) {
				state.at = world.now();
				return;
			}
			state.kicks += 1;
			server.leave(player);
			rejoin(server, store, user, state);
		});
	});
	return state;
}

/** Yields until all players are back, or have given up. Their patience counts from `since`. */
export function awaitReturns(world: World, returns: ReadonlyArray<Return>, since: number): void {
	while (returns.some(({ at }) => at === undefined) && world.now() < since + PATIENCE_SECONDS) world.wait(1);
}

/** Compares the data that came back with what was played. */
export function audit(
	pets: PetGame,
	returns: ReadonlyArray<Return>,
): Omit<OutageResult, "waitSeconds" | "writes" | "understatedSeconds"> {
	const loaded = returns.mapFiltered(({ data }) => data);
	const lockedOut = returns.size() - loaded.size();
	const losses = returns.mapFiltered(({ user, data }) => data && (pets.coins.get(user) ?? 0) - data.coins);
	const copies = pets.lockedPets.map((id) => loaded.filter((data) => data.pets.has(id)).size());
	const missing = pets.purchases.filter(
		({ id, grantedAt }) => grantedAt !== undefined && !loaded.some(({ purchases }) => purchases.includes(id)),
	);
	const lostSeconds = math.max(0, ...losses);
	return {
		lostSeconds,
		apartSeconds: lostSeconds - math.min(lostSeconds, ...losses),
		duplicated: copies.filter((count) => count > 1).size(),
		// A player who is still locked out may have what seems to be missing.
		destroyed: lockedOut > 0 ? 0 : copies.filter((count) => count === 0).size(),
		lostPurchases: lockedOut > 0 ? 0 : missing.size(),
		kicks: math.max(...returns.map(({ kicks }) => kicks)),
		lockedOut,
	};
}

/** Plays the pet game through a trouble and an event, until its players are on a second server. Yields. */
export function playOutage(world: World, plan: OutageCase, setup: OutageSetup): OutageResult {
	const { trouble, event, troubleSeconds, players, pace } = plan;
	const second = world.startServer();
	const secondStore = second.run(() => setup.second(second));
	// A drop-in's heartbeat starts with its first load, and this case is about servers that already have one.
	if (trouble === "MemoryStore full later") {
		const visitor = second.join(players + 1);
		second.run(() => secondStore.load(visitor));
		second.leave(visitor);
	}
	if (trouble === "MemoryStore full before the server starts") fillMemory(world);
	const first = world.startServer();
	for (const user of $range(1, players)) first.join(user);
	// Each join raises MemoryStore's quota, and a game that fills it must get there before the first heartbeat.
	world.wait(0.1);
	const firstStore = first.run(() => setup.first(first));
	const pets = new PetGame(first, firstStore, setup.pets);
	pets.start(pace);
	world.wait(setup.healthySeconds);

	const troubleAt = world.now();
	begin(trouble, first);
	world.wait(troubleSeconds);
	const writes = writeRate(first, players, troubleAt);
	const { unprotectedSeconds } = health(first.platform);

	pets.stop();
	cause(event, first);
	if (setup.healsAtEvent === true) world.faults.clear();
	if (trouble === "MemoryStore down from the crash on") begin("MemoryStore down", first);
	const isOutage = trouble === "DataStores down" || trouble === "DataStores down, and log writes land but time out";
	const { outageEndSeconds = OUTAGE_END_SECONDS } = setup;
	if (isOutage) world.after(outageEndSeconds, () => world.faults.clear());
	const since = world.now() + (isOutage ? outageEndSeconds : REJOIN_SECONDS);
	const returns = new Array<number>(players, 0).map((_, index) => rejoin(second, secondStore, index + 1));
	awaitReturns(world, returns, since);
	const waitSeconds = math.max(...returns.map(({ at }) => at ?? world.now())) - since;
	const audited = audit(pets, returns);
	return { ...audited, waitSeconds, writes, understatedSeconds: audited.lostSeconds - unprotectedSeconds };
}
