import { Profile } from "../../../src/session/profile";
import { World } from "../../../kit/cloud/world";
import { must, near, same } from "../assertions";
import { Coins, Game, KEY, playWith, STORE } from "../game";

const PERIOD = 60;
/** Two thirds of `lockTtlSeconds`: the oldest that a lock gets. */
const RENEW = 120;
const COUNT = 60;
/** A driver without the write-ahead log, which would make its autosaves less frequent. */
const UNLOGGED = { attach: false, driver: { handoff: false } };

function loadMany(world: World, lobby: Game, count: number, spacing = 0): Array<Profile<Coins>> {
	const profiles = new Array<Profile<Coins>>();
	for (let i = 1; i <= count; i++) {
		lobby.server.spawn(() => profiles.push(lobby.driver.load(`k${i}`).unwrap()));
		if (spacing > 0) world.wait(spacing);
	}
	world.waitUntil(() => profiles.size() === count, 60);
	return profiles;
}

/** The most updates that were called within any one second from `since` to `till`. */
function maxPerSecond(world: World, since: number, till = math.huge): number {
	const times = world.trace
		.select({ service: "DataStore", op: "UpdateAsync", store: STORE, since })
		.map((call) => call.at)
		.filter((at) => at < till);
	let max = 0;
	times.forEach((at, index) => {
		let count = 0;
		for (let i = index; i < times.size() && times[i] < at + 0.95; i++) count += 1;
		max = math.max(max, count);
	});
	return max;
}

function earnAll(lobby: Game, profiles: ReadonlyArray<Profile<Coins>>): void {
	for (const profile of profiles) lobby.earn(profile, 1).unwrap();
}

export = () => {
	describe("autosave writes changed profiles every autosaveSeconds, spread over that period", () => {
		// 22.9 s is what makes phases that count from the join fall together.
		for (const spacing of [0, 1, 22.918]) {
			it(`spreads ${COUNT} profiles, loaded ${spacing} s apart, over the period [long]`, () => {
				playWith(UNLOGGED, (lobby, world) => {
					const profiles = loadMany(world, lobby, COUNT, spacing);
					for (let round = 0; round < 3; round++) {
						earnAll(lobby, profiles);
						const since = world.now();
						world.wait(PERIOD + 2);
						const max = maxPerSecond(world, since);
						must(max <= 4, `${max} saves within a second, in round ${round}`);
						for (let i = 1; i <= COUNT; i++) {
							same(lobby.writes({ key: `k${i}`, since }) <= 2, true, `few writes of k${i}`);
							same(lobby.coins(`k${i}`), round + 1, `coins of k${i}`);
						}
					}
				});
			});
		}

		it("saves a profile that keeps changing once per period, at regular intervals", () => {
			playWith({ ...UNLOGGED, profile: "live" }, (lobby, world) => {
				const profile = lobby.load();
				lobby.server.spawn(() => {
					for (;;) {
						profile.update((data) => ({ ...data, coins: data.coins + 1 }));
						lobby.server.platform.task.wait(0.7);
					}
				});
				world.wait(PERIOD * 10 + 1);
				const calls = lobby.updates({ key: KEY });
				must(calls.size() >= 10 && calls.size() <= 11, `${calls.size() - 1} saves in ten minutes`);
				for (let i = 2; i < calls.size(); i++) near(calls[i].at - calls[i - 1].at, PERIOD, 1.2, `period ${i}`);
			});
		});

		it("saves every 10 s if autosaveSeconds is 10", () => {
			playWith({ attach: false, driver: { autosaveSeconds: 10 } }, (lobby, world) => {
				const profile = lobby.load();
				for (let i = 0; i < 10; i++) {
					lobby.earn(profile, 1).unwrap();
					world.wait(10);
				}
				const writes = lobby.writes({ key: KEY }) - 1;
				must(writes >= 9 && writes <= 10, `${writes} saves`);
			});
		});

		it("runs even while other profiles are loading continuously", () => {
			playWith({ attach: false, driver: { autosaveSeconds: 10 } }, (lobby, world) => {
				const profile = lobby.load();
				lobby.earn(profile, 1).unwrap();
				for (let i = 0; i < 40; i++) {
					lobby.server.spawn(() => lobby.driver.load(`other${i}`));
					world.wait(0.4);
				}
				same(lobby.coins(), 1, "stored");
			});
		});

		it("keeps saves spread out after a server freeze", () => {
			playWith(UNLOGGED, (lobby, world) => {
				const profiles = loadMany(world, lobby, COUNT);
				earnAll(lobby, profiles);
				lobby.server.pause();
				world.wait(75);
				lobby.server.resume();
				world.wait(5);
				world.wait(PERIOD);
				earnAll(lobby, profiles);
				const since = world.now();
				world.wait(PERIOD + 2);
				const max = maxPerSecond(world, since);
				must(max <= 4, `${max} saves within a second`);
			});
		});
	});

	describe("autosave writes an unchanged profile only to renew its lock, within two thirds of the TTL", () => {
		for (const how of ["never changed", "changed and saved", "given the same data"] as const) {
			it(`${how}: nothing is written for 60 s, one refresh by 120 s, then one every 120 s`, () => {
				playWith(UNLOGGED, (lobby, world) => {
					const profile = lobby.load();
					if (how === "changed and saved") {
						lobby.earn(profile, 1).unwrap();
						lobby.save(profile).unwrap();
					}
					if (how === "given the same data") {
						lobby.run(() => profile.update((data) => data)).unwrap();
						lobby.save(profile).unwrap();
					}
					const since = world.now() + 0.01;
					world.wait(RENEW / 2);
					same(lobby.updates({ key: KEY, since }).size(), 0, "calls in the first third of the TTL");
					world.wait(RENEW / 2 + 2.2);
					same(lobby.writes({ key: KEY, since }), 1, "writes in two thirds of the TTL");
					const before = lobby.coins();
					world.wait(RENEW * 9);
					const writes = lobby.writes({ key: KEY, since });
					must(writes >= 9 && writes <= 10, `${writes} refreshes in ten times 120 s`);
					same(lobby.coins(), before, "coins");
					must(profile.active && lobby.lock() !== undefined, "the lock was lost");
				});
			});
		}

		it("locks that were taken together are renewed at different times, and none expires", () => {
			playWith(UNLOGGED, (lobby, world) => {
				const profiles = loadMany(world, lobby, COUNT);
				const since = world.now() + 1;
				world.wait(RENEW * 4);
				const max = maxPerSecond(world, since);
				must(max <= 4, `${max} refreshes within a second`);
				for (let i = 1; i <= COUNT; i++) {
					const calls = lobby.updates({ key: `k${i}` });
					for (let j = 1; j < calls.size(); j++) {
						const gap = calls[j].at - calls[j - 1].at;
						must(gap > RENEW / 2 && gap < RENEW + 2.5, `k${i} was refreshed after ${gap} s`);
					}
				}
				for (const profile of profiles) must(profile.active, "a lock was lost");
			});
		});

		it("a slow renewal is sent only once", () => {
			playWith(UNLOGGED, (lobby, world) => {
				lobby.load();
				lobby.fault({ key: KEY, effect: "delay", stage: "respond", seconds: 6 });
				world.wait(RENEW + 15);
				same(lobby.updates({ key: KEY }).size(), 2, "calls");
			});
		});

		it("an autosave writes nothing if a save of the same data is in flight", () => {
			playWith({ attach: false, driver: { autosaveSeconds: 1 } }, (lobby, world) => {
				const profile = lobby.load();
				lobby.fault({ key: KEY, effect: "delay", stage: "respond", seconds: 4 });
				lobby.earn(profile, 1).unwrap();
				lobby.save(profile).unwrap();
				world.wait(20);
				same(lobby.writes({ key: KEY }), 2, "writes");
			});
		});

		it("a renewal whose responses are lost is retried, and the session continues without a warning", () => {
			playWith(UNLOGGED, (lobby, world) => {
				const profile = lobby.load();
				lobby.fault({ key: KEY, effect: "loseAnswer", count: 3 });
				world.wait(RENEW + 10);
				const calls = lobby.updates({ key: KEY });
				same(calls.size(), 5, "calls");
				must(profile.active, "the lock was lost");
				same(lobby.server.warnings.size(), 0, "warnings");
				lobby.earn(profile, 1).unwrap();
				lobby.save(profile).unwrap();
				same(lobby.coins(), 1, "coins");
			});
		});
	});

	describe("one profile's failing autosave does not affect other profiles", () => {
		for (const effect of ["failBefore", "hang", "loseAnswer"] as const) {
			it(`the others are saved on time, and it is saved once the fault ends (${effect})`, () => {
				playWith(UNLOGGED, (lobby, world) => {
					const profiles = loadMany(world, lobby, 10);
					const fault = lobby.fault({ key: "k1", effect });
					for (let round = 1; round <= 5; round++) {
						earnAll(lobby, profiles);
						world.wait(PERIOD + 2);
						for (let i = 2; i <= 10; i++) same(lobby.coins(`k${i}`), round, `coins of k${i}`);
					}
					fault.remove();
					world.wait(95);
					same(lobby.coins("k1"), 5, "coins of k1");
					for (const profile of profiles) must(profile.active, "a profile was lost");
				});
			});
		}

		it("failing lock renewals do not delay the renewals of other locks", () => {
			playWith(UNLOGGED, (lobby, world) => {
				loadMany(world, lobby, 10);
				for (let i = 1; i <= 5; i++) lobby.fault({ key: `k${i}`, effect: "failBefore" });
				world.wait(RENEW * 2 + 2);
				for (let i = 6; i <= 10; i++) same(lobby.writes({ key: `k${i}` }), 3, `writes of k${i}`);
			});
		});
	});
};
