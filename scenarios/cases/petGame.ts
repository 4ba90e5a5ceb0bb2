import { World } from "../../kit/cloud/world";
import { Comeback, crashBeforeTails, Crowd, firstRecord } from "./crowd";
import { Host, openBaton } from "./host";
import { Judge } from "./operation";
import { Ending, Promised, Scenario, defineScenario } from "./scenario";
import { openingFrame } from "./shownWorld";
import { workloads } from "./workloads";

/** The players per server: enough to move the log to a DataStore, and few enough for the playground. */
const PLAYERS = 4;
const FIRST_USER = 7;
const PLAY_SECONDS = 64;
/** The number of servers that run first. Together, their logs would exceed the game's MemoryStore quota. */
const EARLIER_SERVERS = 40;
const NOTICE_SECONDS = 60;
/** How long players are under way to the server that replaces theirs. */
const TRAVEL_SECONDS = 3;

const BACK: Promised = { outcome: "joined", fastMaxSeconds: 12, maxSeconds: 14, maxLostSeconds: 4 };

let record: unknown;

/** Returns the stored record of a player with 200 pets. */
export function petRecord(): unknown {
	record ??= firstRecord(openBaton, workloads.pets);
	return record;
}

/**
 * Joins players with 200 pets each, who hatch more and give each other a gem every second. Yields until all have
 * loaded.
 */
function playPets(host: Host, firstUser = FIRST_USER): Crowd {
	const crowd = new Crowd(host, { workload: workloads.pets, record: petRecord(), players: PLAYERS, firstUser });
	if (crowd.enter(1) > 0) error("a player was kicked at the first join", 0);
	host.server.spawn(() => {
		while (crowd.give() !== undefined) host.server.world.wait(1);
	});
	return crowd;
}

/** Checks that the players' gifts have neither made nor destroyed a gem. */
const giftsAreWhole: Judge<{ readonly gems?: number }> = ({ loaded }) =>
	[...loaded].reduce((sum, [, { gems = 0 }]) => sum + gems, 0) === 0
		? { state: "whole", text: "No gift was duplicated or half saved.", coversCoins: false }
		: { state: "split", text: "A gift was split: the players' gems do not add up.", coversCoins: false };

function ending({ kicked, torn, corrupt, waitSeconds, lostSeconds }: Comeback, since: number): Ending {
	const outcome = kicked > 0 ? "kicked" : torn.size() + corrupt > 0 ? "refused" : "joined";
	return { outcome, waitSeconds, lostSeconds, since };
}

function crashWithInventory(world: World): Ending {
	const first = openBaton(world);
	const crowd = playPets(first);
	world.wait(PLAY_SECONDS);
	openingFrame(world, 2, "gift", giftsAreWhole);
	crashBeforeTails(first);
	const since = world.now();
	return ending(crowd.comeBack(openBaton(world), 0), since);
}

function afterManyServers(world: World): Ending {
	let firstUser = 100;
	for (let count = 1; count <= EARLIER_SERVERS; count++) {
		const host = openBaton(world);
		playPets(host, firstUser);
		world.wait(5);
		if (count % 20 === 10) {
			host.server.crash();
			// The players of an earlier server never return.
			firstUser += PLAYERS;
		} else host.server.shutdown();
		// The playground has too little memory for the traces of all these servers.
		world.forgetPast();
	}
	world.wait(1);
	world.forgetPast();
	return crashWithInventory(world);
}

function restartWithNotice(world: World): Ending {
	const first = openBaton(world);
	const crowd = playPets(first);
	first.server.announceRestart(NOTICE_SECONDS);
	world.wait(NOTICE_SECONDS);
	openingFrame(world, 2, "gift", giftsAreWhole);
	const replacement = openBaton(world);
	replacement.server.spawn(() => first.server.shutdown());
	world.wait(TRAVEL_SECONDS);
	const since = world.now();
	return ending(crowd.comeBack(replacement, 0), since);
}

/** The cases of a game with large inventories. */
export const petCases: ReadonlyArray<Scenario> = [
	defineScenario(
		"crash-inventory",
		"crash",
		"The pet game crashes: four players with 200 pets each recover to the same moment",
		BACK,
		crashWithInventory,
	),
	defineScenario(
		"crash-after-many-servers",
		"crash",
		`The same after ${EARLIER_SERVERS} earlier servers, two of which have crashed`,
		BACK,
		afterManyServers,
	),
	defineScenario(
		"restart-with-notice",
		"crash",
		"Roblox announces a restart: everyone moves to the new server without a loss",
		{ outcome: "joined", fastMaxSeconds: 0.5, maxSeconds: 2, maxLostSeconds: 0 },
		restartWithNotice,
	),
];
