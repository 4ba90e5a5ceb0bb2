import { World } from "../../kit/cloud/world";
import { GameServer, JoinAnswer, joined, lostSeconds, playOn } from "./game";
import { Ending, defineScenario } from "./scenario";

const GROUP = "foundation";
const USER = 7;
/** The delay before a kicked player tries to join again. */
const REJOIN_SECONDS = 2;

function joinLeaveJoin(world: World): Ending {
	const first = new GameServer(world);
	const second = new GameServer(world);
	const since = world.now();
	const answer = first.join(USER);
	first.earn(joined(answer), 25);
	first.server.leave(answer.player);
	world.waitUntil(() => world.store("PlayerData").get(`Player_${USER}`) !== undefined && isFree(world));
	const began = world.now();
	const again = second.join(USER);
	const kept = joined(again).data.coins === 25;
	return { outcome: kept ? "joined" : "refused", waitSeconds: again.at - began, since };
}

function isFree(world: World): boolean {
	const record = world.store("PlayerData").get<{ Lock?: unknown }>(`Player_${USER}`);
	return record !== undefined && record.Lock === undefined;
}

function lockedElsewhere(world: World): Ending {
	// Without handoff nobody is asked for the lock, so this shows the wait alone.
	const holder = new GameServer(world, world.startServer(), { handoff: false });
	const other = new GameServer(world, world.startServer(), { handoff: false });
	const profile = joined(holder.join(USER));
	holder.earn(profile, 25);
	const since = world.now();
	const answer = other.join(USER);
	const upTo = answer.at;
	world.waitUntil(() => other.server.kicks.size() > 0);
	const kept = holder.server.run(() => profile.save()).success && profile.active && profile.data.coins === 25;
	return { outcome: "cause" in answer && kept ? "kicked" : "refused", waitSeconds: upTo - since, since, upTo };
}

function crashByAge(world: World): Ending {
	const crashing = new GameServer(world, world.startServer(), { handoff: false });
	const other = new GameServer(world, world.startServer(), { handoff: false });
	const profile = joined(crashing.join(USER));
	crashing.earn(profile, 25);
	playOn(crashing.server, () => crashing.play(profile));
	crashing.server.run(() => profile.save()).unwrap();
	const since = world.now();
	crashing.server.crash();
	const answer = other.joinUntilIn(USER, REJOIN_SECONDS, 400);
	const after = "profile" in answer ? answer.profile.data.played : undefined;
	return { ...inWithCoins(answer, since), lostSeconds: lostSeconds([{ before: profile.data.played, after }]) };
}

function outageAtLeave(world: World): Ending {
	const first = new GameServer(world);
	const second = new GameServer(world);
	const answer = first.join(USER);
	first.earn(joined(answer), 25);
	const since = world.now();
	const outage = world.faults.add({ service: "DataStore", effect: "failBefore" });
	world.trace.note("cloud", "DataStores fail for 40 s");
	first.server.leave(answer.player);
	first.server.spawn(() => {
		first.server.platform.task.wait(40);
		outage.remove();
		world.trace.note("cloud", "DataStores are back");
	});
	return inWithCoins(second.joinUntilIn(USER, REJOIN_SECONDS, 120), since);
}

function inWithCoins(answer: JoinAnswer, since: number): Ending {
	const kept = "profile" in answer && answer.profile.data.coins === 25;
	return { outcome: kept ? "joined" : "refused", waitSeconds: answer.at - since, since };
}

export const foundationCases = [
	defineScenario(
		"join-leave-join",
		GROUP,
		"A player joins, earns, leaves, and joins another server",
		{ outcome: "joined", fastMaxSeconds: 0.15, maxSeconds: 1 },
		joinLeaveJoin,
	),
	defineScenario(
		"locked-elsewhere",
		GROUP,
		"A player joins while another server keeps the lock (no handoff)",
		{ outcome: "kicked", minSeconds: 15, maxSeconds: 16 },
		lockedElsewhere,
	),
	defineScenario(
		"crash-by-age",
		GROUP,
		"The server crashes without heartbeats: its lock has to expire",
		{ outcome: "joined", minSeconds: 239, maxSeconds: 250 },
		crashByAge,
	),
	defineScenario(
		"outage-at-leave",
		GROUP,
		"DataStores fail for 40 s as the player leaves; nothing is lost",
		{ outcome: "joined", minSeconds: 40, maxSeconds: 60 },
		outageAtLeave,
	),
];
