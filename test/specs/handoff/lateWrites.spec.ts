import { FaultEffect } from "../../../kit/cloud/faults";
import { must } from "../assertions";
import { Game, KEY } from "../game";
import { Servers, withServers } from "./servers";

/**
 * One life of a key on S1 whose first leave save fails, and which an adoption takes up; S2 and S3 have it afterwards.
 * The moments, in seconds after the leave: 0 the leave save, 1 the rejoin's adoption, 3 the taker save, 5 the release,
 * 7 S2's load, 8 S2's save, 9 S2's release, 11 S3's load.
 */
function life(servers: Servers, adoptions: number): void {
	const { world, s1, s2, s3 } = servers;
	let profile = s1.driver.profileOf(s1.server.players()[0])!;
	const left = world.now();
	const at = (seconds: number) => world.wait(math.max(0, left + seconds - world.now()));
	let player = s1.server.players()[0];
	s1.server.leave(player);
	for (let round = 0; round < adoptions; round++) {
		at(1 + 0.5 * round);
		const again = s1.arrive();
		must(again.profile !== undefined, `rejoin ${round} failed: ${again.cause}`);
		must(round > 0 || again.profile === profile, "the first rejoin has another profile");
		must(again.profile.data.coins === 6, `rejoin ${round} found ${again.profile.data.coins} coins`);
		must(again.profile.active, `rejoin ${round} has a closed profile`);
		player = again.player;
		profile = s1.driver.profileOf(player)!;
		if (round + 1 < adoptions) s1.server.leave(player);
	}
	at(3);
	s1.set(profile, 7);
	s1.save(profile).unwrap();
	at(5);
	s1.set(profile, 8);
	s1.server.leave(player);
	at(7);
	const taker = s2.arrive();
	must(taker.profile?.data.coins === 8, `S2 found ${taker.profile?.data.coins ?? taker.cause?.type}`);
	at(8);
	s2.set(taker.profile, 20);
	s2.save(taker.profile).unwrap();
	s2.set(taker.profile, 21);
	at(9);
	must(taker.profile.active, "S2 has lost its session");
	s2.server.leave(taker.player);
	at(11);
	const last = s3.arrive();
	must(last.profile?.data.coins === 21, `S3 found ${last.profile?.data.coins ?? last.cause?.type}`);
	at(60);
	must(last.profile.active && s3.holds(), "S3 has lost its session");
	servers.end(s3, last.player, 21);
	at(80);
	const lock = s1.lock();
	must(lock === undefined || lock.JobId === s1.server.jobId, "a lock of another server is left");
	// A lock that a late acquire left is cleared for whoever asks.
	const check = s2.arrive();
	must(check.profile?.data.coins === 21, `in the end ${check.profile?.data.coins ?? check.cause?.type}`);
	servers.end(s2, check.player, 21);
}

/** Seconds after it was sent at which a write lands: before and after every later step. */
const LANDS_AFTER = [0.4, 2, 4, 6, 7.5, 8.5, 10, 30];

function play(body: (servers: Servers, s1: Game) => void): void {
	withServers({}, (servers) => {
		servers.settle(servers.s1, 5, 1);
		body(servers, servers.s1);
	});
}

function late(s1: Game, seconds: number, nth: number, count = 1, effect: FaultEffect = "landLate"): void {
	s1.fault({ op: "UpdateAsync", key: KEY, effect, seconds, nth, count });
}

function failing(s1: Game, nth: number): void {
	s1.fault({ op: "UpdateAsync", key: KEY, effect: "failBefore", nth, count: 1 });
}

// Rules 4.2 and 8.1: every write of an adoption lands late, once and twice, at every later step.
export = () => {
	describe("rule 4.2: no data or lock is lost if a release is applied after a rejoin adopted its session", () => {
		for (const seconds of LANDS_AFTER) {
			it(`${seconds} s after it was sent`, () => {
				play((servers, s1) => {
					// As a write that the store decides on when it lands.
					late(s1, seconds, 1);
					life(servers, 1);
				});
			});
		}
	});

	describe("rule 4.2: no data or lock is lost if an adoption's write returns an error and is applied late", () => {
		for (const seconds of LANDS_AFTER) {
			it(`${seconds} s after it was sent`, () => {
				play((servers, s1) => {
					failing(s1, 1);
					late(s1, seconds, 2);
					life(servers, 1);
				});
			});
			it(`${seconds} s after it was sent and again 1 s later, as is the final save`, () => {
				play((servers, s1) => {
					late(s1, seconds, 1);
					late(s1, seconds, 2);
					late(s1, seconds + 1, 3);
					life(servers, 1);
				});
			});
		}
	});

	describe("rule 4.2: no data or lock is lost if an adoption's write is applied a second time", () => {
		for (const seconds of LANDS_AFTER) {
			it(`${seconds} s later`, () => {
				play((servers, s1) => {
					failing(s1, 1);
					late(s1, seconds, 2, 1, "duplicate");
					life(servers, 1);
				});
			});
		}
	});

	describe("rule 4.2: a second adoption loses no data after a release and an adoption that got no response", () => {
		for (const seconds of LANDS_AFTER) {
			it(`both land ${seconds} s after they were sent`, () => {
				play((servers, s1) => {
					late(s1, seconds, 1);
					late(s1, seconds, 2);
					life(servers, 2);
				});
			});
			it(`the first four writes land ${seconds} s after they were sent`, () => {
				play((servers, s1) => {
					late(s1, seconds, 1, 4);
					life(servers, 2);
				});
			});
		}
	});

	describe("rule 4.2: rejoins lose no data if writes are stored but their responses are lost", () => {
		for (const lost of [1, 2, 3, 4]) {
			it(`for ${lost} writes, starting with the final save`, () => {
				play((servers, s1) => {
					s1.fault({ key: KEY, effect: "loseAnswer", count: lost });
					life(servers, 2);
				});
			});
		}
	});

	describe("rule 1.1: later sessions keep their data and locks if the first acquire is applied again", () => {
		for (const seconds of [2, 21, 23, 25.5, 27.5, 29, 30.5, 33, 60]) {
			it(`${seconds} s after it was sent`, () => {
				withServers({}, (servers, world) => {
					servers.s1.fault({ key: KEY, effect: "duplicate", seconds, count: 1 });
					servers.settle(servers.s1, 5, 1);
					world.wait(20);
					failing(servers.s1, 1);
					life(servers, 1);
				});
			});
		}
	});
};
