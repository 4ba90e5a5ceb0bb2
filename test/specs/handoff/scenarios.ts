import { StoredRecord } from "../../../src/record/types";
import { World } from "../../../kit/cloud/world";
import { expectText, must } from "../assertions";
import { Game, KEY } from "../game";
import { awaitBeat, lastBeat, Servers, Setting, withoutTails, withServers } from "./servers";

/** One of the numbered lock scenarios. It throws if its outcome is not the expected one. */
export interface Scenario {
	readonly number: number;
	readonly title: string;
	readonly run: (setting: Setting) => void;
}

const TAKEN_WITHIN = { fast: 16, near: 16, live: 18 };

function scenario(
	number: number,
	title: string,
	body: (servers: Servers, world: World, setting: Setting) => void,
): Scenario {
	return { number, title, run: (setting) => withServers(setting, (servers, world) => body(servers, world, setting)) };
}

/** Joins `game` again and again for `seconds`; each must answer `profile_locked`, and S1 must keep the lock. */
function keepsLock(servers: Servers, world: World, host: Game, seconds: number): void {
	const deadline = world.now() + seconds;
	const token = servers.s1.lock()!.Token;
	while (world.now() < deadline) {
		const { player, cause } = host.arrive();
		must(cause?.type === "profile_locked", `the join ended with ${cause?.type ?? "a profile"}`);
		must(cause.holder?.jobId === servers.s1.server.jobId, "the error names another holder");
		must(servers.s1.lock()?.Token === token, "the lock has changed hands");
		host.server.leave(player);
		world.wait(1);
	}
	must(servers.takings() === 0, "a lock was taken");
}

/** Starts a save of S1 that reaches the store only after S1's pause. */
function saveInFlight(servers: Servers, world: World): void {
	const { s1 } = servers;
	const profile = s1.driver.get(KEY)!;
	s1.set(profile, 99);
	awaitBeat(s1.server);
	world.wait(0.2);
	s1.fault({ key: KEY, effect: "delay", seconds: 2, count: 1 });
	s1.server.spawn(() => profile.save());
	world.wait(0.2);
}

export const LOCK_SCENARIOS: ReadonlyArray<Scenario> = [
	scenario(
		1,
		"a server that was frozen during a takeover writes nothing afterwards, and reports lock_lost",
		(servers, world) => {
			const { s1, s2 } = servers;
			const { profile } = servers.settle(s1, 5, 4);
			let lost: string | undefined;
			profile.onLockLost.connect((cause) => (lost = cause.type));
			s1.server.pause();
			const since = world.now();
			servers.midSession();
			world.wait(2);
			const taker = s2.arrive();
			must(taker.profile?.data.coins === 5, "S2 has not got the last save");
			s2.set(taker.profile, 20);
			s2.save(taker.profile).unwrap();
			world.wait(since + 60 - world.now());
			const before = world.now();
			s1.server.resume();
			const saved = s1.save(profile);
			must(!saved.success, "S1's save says that it is stored");
			world.wait(10);
			must(lost === "lock_lost", `S1 reports ${lost}`);
			must(!profile.active && s1.server.kicks.size() === 1, "S1's session goes on");
			must(servers.writes(before, s1) === 0, "S1 has changed the record");
			must(s2.holds() && s1.coins(KEY) === 20 && taker.profile.active, "the record is not S2's");
			servers.end(s2, taker.player, 20);
		},
	),
	scenario(2, "a save in flight that arrives after a takeover does not change the record", (servers, world) => {
		const { s1, s2 } = servers;
		const { profile } = servers.settle(s1, 5);
		saveInFlight(servers, world);
		s1.server.pause();
		servers.midSession();
		world.wait(2);
		const taker = s2.arrive();
		must(taker.profile?.data.coins === 99, "S2 has not got what was played");
		const before = world.now();
		s1.server.resume();
		world.wait(10);
		const landed = world.trace
			.select({ service: "DataStore", key: KEY, server: s1.server })
			.some(({ appliedAt }) => appliedAt !== undefined && appliedAt >= before);
		must(landed, "the save has not landed");
		must(s1.coins(KEY) === 99 && s2.holds(), "the late save has changed the record");
		must(!profile.active, "S1 goes on with a lost lock");
		servers.end(s2, taker.player, 99);
	}),
	scenario(
		3,
		"five minutes of failed heartbeat reads allow no takeover, and a release request still works",
		(servers, world) => {
			const { s1, s2 } = servers;
			const { profile } = servers.settle(s1, 5);
			world.faults.add({ service: "MemoryStore", op: "GetAsync", effect: "failBefore" });
			const hear = servers.deafen(s1);
			servers.midSession();
			keepsLock(servers, world, s2, 300);
			must(profile.active, "S1's session has ended");
			s1.set(profile, 6);
			hear();
			const taker = s2.arrive();
			must(taker.profile?.data.coins === 6 && taker.seconds < 7, "the handoff by request has failed");
			must(servers.takings() === 0, "the lock was taken, not handed over");
			servers.end(s2, taker.player, 6);
		},
	),
	scenario(4, "a holder keeps its lock if all heartbeats are lost and its own fail for 20 s", (servers, world) => {
		const { s1, s2 } = servers;
		const { profile } = servers.settle(s1, 5);
		servers.deafen(s1);
		servers.midSession();
		const outage = world.faults.add({
			service: "MemoryStore",
			op: "SetAsync",
			server: s1.server,
			effect: "failBefore",
		});
		world.services.memory.memory.flush();
		const since = world.now();
		keepsLock(servers, world, s2, 20);
		outage.remove();
		keepsLock(servers, world, s2, math.max(0, since + 60 - world.now()));
		must(profile.active && s1.holds(), "S1 has lost its lock");
	}),
	scenario(
		5,
		"a holder with a heartbeat keeps even an expired lock while its saves and log writes fail",
		(servers, world) => {
			const { s1, s2 } = servers;
			servers.settle(s1, 5, 3);
			s1.fault({ effect: "failBefore" });
			withoutTails(s1);
			servers.midSession();
			keepsLock(servers, world, s2, 120);
			// The lock is older than 240 s from here on.
			world.wait(150);
			keepsLock(servers, world, s2, 40);
			must(s1.coins(KEY) === 5, "the record has changed");
		},
	),
	scenario(
		6,
		"a heartbeat that is missing for one read and returns 0.2 s later allows no takeover",
		(servers, world) => {
			const { s1, s2, s3 } = servers;
			const { profile } = servers.settle(s1, 5);
			servers.deafen(s1);
			servers.midSession();
			const map = s3.server.platform.memoryStores.GetHashMap("CKPresence");
			// The holder's own heartbeats fail, so that only this key counts.
			awaitBeat(s1.server);
			world.faults.add({ service: "MemoryStore", op: "SetAsync", server: s1.server, effect: "failBefore" });
			const coming = s2.coming();
			s3.run(() => map.RemoveAsync(s1.server.jobId));
			const reads = () =>
				world.trace.count({
					service: "MemoryStore",
					op: "GetAsync",
					key: s1.server.jobId,
					server: s2.server,
					outcome: "ok",
				});
			const before = reads();
			world.waitUntil(() => reads() > before, 5);
			world.wait(0.2);
			s3.run(() => map.SetAsync(s1.server.jobId, 1, 10));
			world.wait(9);
			must(coming.ended === undefined && s1.holds(), "taken after an interrupted silence");
			must(servers.takings() === 0 && profile.active, "S1's session has ended");
		},
	),
	scenario(
		7,
		"a crashed server's lock is taken 10 to 18 s after its last heartbeat, with its logged changes",
		(servers, world, { profile = "fast" }) => {
			const { s1, s2 } = servers;
			servers.settle(s1, 5, 4);
			awaitBeat(s1.server);
			awaitBeat(s1.server);
			const beat = lastBeat(s1.server);
			s1.server.crash();
			servers.midSession();
			const taker = s2.arrive();
			const took = world.now() - beat;
			must(taker.profile?.data.coins === 9, "what was played is not there");
			must(took >= 10 && took <= TAKEN_WITHIN[profile], `taken ${took} s after the last beat`);
			expectText(s2.server.warnings.join(), "took the lock of", KEY, s1.server.jobId, "which has stopped");
			servers.end(s2, taker.player, 9);
		},
	),
	scenario(
		8,
		"if two servers prove the same crash, one takes the lock and the other gets profile_locked",
		(servers, world) => {
			const { s1, s2, s3 } = servers;
			servers.settle(s1, 5);
			awaitBeat(s1.server);
			// The winner must not receive release requests, or the second server would get the lock by asking.
			servers.deafen(s2);
			servers.deafen(s3);
			s1.server.crash();
			servers.midSession();
			const joins = [s2.coming(), s3.coming()];
			const ends = joins.map((coming) => coming.wait());
			const winners = ends.filter(({ profile }) => profile !== undefined);
			must(winners.size() === 1, `${winners.size()} servers have the profile`);
			must(servers.takings() === 1, `${servers.takings()} servers took the lock`);
			const winner = ends[0].profile !== undefined ? s2 : s3;
			const loser = ends.find(({ cause }) => cause !== undefined)!;
			must(loser.cause!.type === "profile_locked", `the loser hears ${loser.cause!.type}`);
			must(loser.cause!.holder?.jobId === winner.server.jobId, "the loser does not see the winner's lock");
			world.wait(20);
			must(winners[0].profile!.active && winner.holds(), "the winner has lost the lock");
			must((winner.record(KEY) as StoredRecord).Meta.Turn === 2, "more than one acquisition");
			servers.end(winner, winners[0].player, 5);
		},
	),
];
