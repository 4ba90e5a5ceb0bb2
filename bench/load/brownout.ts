import { Fault } from "../../kit/cloud/faults";
import { World } from "../../kit/cloud/world";
import { health } from "../../src";
import { PET_STORES } from "../outages";
import { PetGame } from "../outages/petGame";
import { PetPace } from "../outages/plan";
import { audit, awaitReturns, cause, OUTAGE_END_SECONDS, rejoin, REJOIN_SECONDS, Return } from "../outages/play";
import { writeRate } from "../writeRate";
import { BrownoutCase, BrownoutResult } from "./plan";

/** This often, a player changes servers and a new one joins. */
const TURNOVER_SECONDS = 30;
/** With more unprotected progress than this, `health()` must report a failing service. */
const ALARMING_SECONDS = 15;

function begin(world: World, { brownout, share: chance }: BrownoutCase): void {
	if (brownout === "DataStores are slow") {
		const slow: Writable<Fault> = { service: "DataStore", effect: "delay", chance };
		slow.decides = () => {
			slow.seconds = world.random.between(10, 60);
			return true;
		};
		world.faults.add(slow);
		return;
	}
	const effect = brownout === "DataStores lose responses" ? "loseAnswer" : "failBefore";
	const others = brownout === "all services fail" ? (["MemoryStore", "Messaging"] as const) : [];
	for (const service of ["DataStore", ...others] as const) world.faults.add({ service, effect, chance });
}

/** Plays the pet game through 70 to 100 s of a brownout and an event, until its players are on a second server. Yields. */
export function playBrownout(
	world: World,
	plan: BrownoutCase,
	setup: { readonly pets: number; readonly pace: PetPace },
): BrownoutResult {
	const { library, players, logStore, endSeconds = OUTAGE_END_SECONDS } = plan;
	const [first, second] = [world.startServer(), world.startServer()];
	const [store, secondStore] = [first, second].map((each) => each.run(() => PET_STORES[library](each, logStore)));
	for (const user of $range(1, players)) first.join(user);
	const pets = new PetGame(first, store, setup.pets);
	pets.start(setup.pace);
	world.wait(world.random.between(30, 60));

	const since = world.now();
	begin(world, plan);
	const hops = new Array<readonly [joinedAt: number, hop: Return]>();
	const firstTurnover = world.random.integer(0, TURNOVER_SECONDS - 1);
	let [alerts, falseOkSeconds, wasOk] = [0, 0, true];
	for (const elapsed of $range(1, world.random.integer(70, 100))) {
		world.wait(1);
		const { dataStores, memoryStore, unprotectedSeconds } = health(first.platform);
		const isOk = dataStores === "ok" && memoryStore === "ok";
		if (wasOk && !isOk) alerts += 1;
		if (isOk && unprotectedSeconds > ALARMING_SECONDS) falseOkSeconds += 1;
		wasOk = isOk;
		if (elapsed % TURNOVER_SECONDS !== firstTurnover) continue;
		const [leaver] = first.players();
		first.leave(leaver);
		hops.push([world.now() + REJOIN_SECONDS, rejoin(second, secondStore, leaver.UserId)]);
		pets.admit(first.join(players + hops.size()));
	}

	const now = world.now();
	const { unprotectedSeconds } = health(first.platform);
	const measured = {
		alerts,
		falseOkSeconds,
		writes: writeRate(first, players, since),
		hopSeconds: hops.mapFiltered(([joinedAt, { at = now }]) => (joinedAt < now ? at - joinedAt : undefined)),
		purchaseSeconds: pets.purchases.mapFiltered(({ at, grantedAt = now }) =>
			at >= since ? grantedAt - at : undefined,
		),
	};
	pets.stop();
	cause(plan.event, first);
	world.after(endSeconds, () => world.faults.clear());
	const returns = hops.map(([, hop]) => hop);
	for (const user of $range(1, players + hops.size()))
		if (!returns.some((each) => each.user === user)) returns.push(rejoin(second, secondStore, user));
	awaitReturns(world, returns, now + endSeconds);
	const { duplicated, destroyed, lostPurchases, lockedOut, lostSeconds } = audit(pets, returns);
	const understatedSeconds = lostSeconds - unprotectedSeconds;
	return { ...measured, dupes: duplicated + destroyed, lostPurchases, lockedOut, lostSeconds, understatedSeconds };
}
