import { Profile } from "../../../src/session/profile";
import { Handoff } from "../../../src/handoff/handoff";
import { simulate } from "../../../kit/cloud/simulate";
import { Coins, Game, KEY, play, playWith, SETTLE_SECONDS, STORE } from "../game";
import { coreOf } from "../session/inside";
import { awaitBeat, loseMap, loseTails, settledPair, withoutTails, withoutRequestBox } from "./servers";

/** Stops the beats right after one that was answered; returns when that one was sent. */
function silence(host: Game): number {
	const beatAt = awaitBeat(host.server);
	host.server.partition("MemoryStore");
	return beatAt;
}

function save(host: Game, profile: Profile<Coins>, coins: number): void {
	host.set(profile, coins);
	host.save(profile).unwrap();
}

const flagOf = (host: Game, key = KEY) => host.lock(key)?.Presence;

// Rule 3.1: a server that cannot beat withdraws its flag within 10 s.
export = () => {
	describe("clearing the Presence flag of locks when heartbeats fail", () => {
		it("rewrites each lock once, spread from 6 to 10 s after the last successful heartbeat", () => {
			play((lobby, world) => {
				for (let user = 1; user <= 20; user += 1) lobby.join(user);
				const beatAt = silence(lobby);
				world.wait(beatAt + 5.9 - world.now());
				expect(flagOf(lobby, "Player_3")).to.equal(true);
				const since = world.now();
				world.wait(4.1);
				const writes = world.trace.select({ service: "DataStore", wrote: true, since });
				expect(writes.size()).to.equal(20);
				for (let user = 1; user <= 20; user += 1) expect(flagOf(lobby, `Player_${user}`)).to.equal(false);
				expect(writes[19].at - writes[0].at > 2.5).to.equal(true);
				world.wait(25);
				expect(world.trace.durableWrites({ since }) - 20 <= 0).to.equal(true);
			});
		});

		it("is undone by saves only after 13 s of successful heartbeats", () => {
			play((lobby, world) => {
				const { profile } = lobby.join(7);
				silence(lobby);
				world.wait(15);
				lobby.server.heal("MemoryStore");
				awaitBeat(lobby.server);
				world.wait(12);
				save(lobby, profile, 1);
				expect(flagOf(lobby)).to.equal(false);
				world.wait(1.5);
				save(lobby, profile, 2);
				expect(flagOf(lobby)).to.equal(true);
			});
		});

		it("is undone automatically over 10 s, so that a crash soon after the outage locks nobody out", () => {
			play((lobby, world) => {
				for (let user = 1; user <= 20; user += 1) lobby.join(user);
				silence(lobby);
				world.wait(15);
				lobby.server.heal("MemoryStore");
				awaitBeat(lobby.server);
				world.wait(12);
				const since = world.now();
				world.wait(14);
				const writes = world.trace.select({ service: "DataStore", wrote: true, since });
				expect(writes.size()).to.equal(20);
				expect(writes[19].at - writes[0].at > 8).to.equal(true);
				for (let user = 1; user <= 20; user += 1) expect(flagOf(lobby, `Player_${user}`)).to.equal(true);
			});
		});

		it("lasts while the log cannot be written, since the log may still mark the server as stopped", () => {
			play((lobby, world) => {
				const { profile } = lobby.join(7);
				silence(lobby);
				world.wait(15);
				const outage = withoutTails(lobby);
				lobby.server.heal("MemoryStore");
				world.wait(40);
				save(lobby, profile, 1);
				expect(flagOf(lobby)).to.equal(false);
				outage.remove();
				world.wait(30);
				expect(flagOf(lobby)).to.equal(true);
			});
		});

		it("includes a lock that was being acquired when heartbeats failed", () => {
			play((lobby, world) => {
				world.wait(3);
				const beatAt = silence(lobby);
				world.wait(beatAt + 5.5 - world.now());
				// Sent with the flag up, answered when nobody walks the open profiles any more.
				lobby.fault({ key: KEY, effect: "delay", stage: "respond", seconds: 7, count: 1 });
				lobby.server.join(7);
				world.wait(2);
				expect(flagOf(lobby)).to.equal(true);
				world.wait(6);
				expect(flagOf(lobby)).to.equal(false);
			});
		});

		it("is undone for a lock that was being acquired when heartbeats recovered", () => {
			for (const pause of [10, 11, 12]) {
				play((lobby, world) => {
					world.wait(3);
					silence(lobby);
					world.wait(15);
					lobby.server.heal("MemoryStore");
					awaitBeat(lobby.server);
					world.wait(pause);
					lobby.fault({ key: KEY, effect: "delay", stage: "respond", seconds: 4, count: 1 });
					lobby.server.join(7);
					world.wait(2);
					expect(flagOf(lobby)).to.equal(false);
					world.wait(30);
					expect(flagOf(lobby)).to.equal(true);
				});
			}
		});

		it("is undone for a lock whose save was in flight when heartbeats recovered", () => {
			for (const pause of [8, 10, 12]) {
				play((lobby, world) => {
					const { profile } = lobby.join(7);
					silence(lobby);
					world.wait(15);
					lobby.server.heal("MemoryStore");
					awaitBeat(lobby.server);
					world.wait(pause);
					lobby.fault({ key: KEY, effect: "delay", stage: "respond", seconds: 20, count: 1 });
					lobby.set(profile, 3);
					lobby.server.spawn(() => coreOf(profile).writes.queue.keepUp());
					world.wait(60);
					expect(flagOf(lobby)).to.equal(true);
				});
			}
		});

		it("includes a lock whose save was in flight when heartbeats failed", () => {
			play((lobby, world) => {
				const { profile } = lobby.join(7);
				const beatAt = silence(lobby);
				world.wait(beatAt + 5.5 - world.now());
				// Sent with the flag up, answered long after every lock was told to withdraw.
				const slow = { effect: "delay", stage: "respond", seconds: 3, count: 1 } as const;
				lobby.fault({ key: KEY, ...slow });
				save(lobby, profile, 3);
				world.wait(2);
				expect(flagOf(lobby)).to.equal(false);
			});
		});

		it("includes a lock whose save lost its response and is retried with the same data", () => {
			play((lobby, world) => {
				const { profile } = lobby.join(7);
				const beatAt = silence(lobby);
				world.wait(beatAt + 5.4 - world.now());
				lobby.fault({ key: KEY, effect: "loseAnswer", count: 1 });
				save(lobby, profile, 3);
				world.wait(beatAt + 10.2 - world.now());
				expect(flagOf(lobby)).to.equal(false);
				expect(lobby.coins(KEY)).to.equal(3);
			});
		});

		it("interrupts the long retry delay of a failing save", () => {
			play((lobby, world) => {
				const { profile } = lobby.join(7);
				lobby.set(profile, 4);
				const outage = lobby.fault({ key: KEY, effect: "failBefore" });
				lobby.server.spawn(() => profile.save());
				world.waitUntil(() => outage.hits === 5, 60);
				outage.remove();
				const beatAt = silence(lobby);
				world.wait(beatAt + 10.2 - world.now());
				expect(flagOf(lobby)).to.equal(false);
			});
		});

		it("is not triggered by a single failed heartbeat", () => {
			play((lobby, world) => {
				lobby.join(7);
				awaitBeat(lobby.server);
				const fault = world.faults.add({ service: "MemoryStore", effect: "failBefore", count: 2 });
				const since = world.now();
				world.wait(12);
				expect(fault.hits).to.equal(2);
				expect(flagOf(lobby)).to.equal(true);
				expect(world.trace.durableWrites({ since })).to.equal(0);
			});
		});

		it("is not repeated while heartbeats fail intermittently", () => {
			play((lobby, world) => {
				lobby.join(7);
				silence(lobby);
				world.wait(12);
				const since = world.now();
				for (let round = 0; round < 4; round += 1) {
					lobby.server.heal("MemoryStore");
					silence(lobby);
					world.wait(8);
				}
				expect(lobby.writes({ since })).to.equal(0);
			});
		});

		it("also happens on destroy, and later locks have no flag", () => {
			play((lobby, world) => {
				lobby.join(7);
				expect(flagOf(lobby)).to.equal(true);
				lobby.run(() => Handoff.shared(lobby.server.platform, lobby.server.jobId).destroy());
				world.wait(4);
				expect(flagOf(lobby)).to.equal(false);
				lobby.join(8);
				expect(flagOf(lobby, "Player_8")).to.equal(false);
			});
		});

		it("also happens after a freeze, before any save sets the flag again", () => {
			play((lobby, world) => {
				lobby.join(7);
				awaitBeat(lobby.server);
				lobby.server.pause();
				world.wait(60);
				lobby.server.resume();
				world.wait(4.5);
				expect(flagOf(lobby)).to.equal(false);
			});
		});

		it("still lets a live heartbeat protect an expired lock", () => {
			play((first, world) => {
				const second = new Game(world).attach();
				first.join(7);
				silence(first);
				world.wait(12);
				expect(flagOf(first)).to.equal(false);
				first.server.heal("MemoryStore");
				first.server.partition("DataStore");
				first.server.partition("Messaging");
				world.wait(620);
				expect(second.wait(second.server.join(7)).success).to.equal(false);
				expect(first.lock()?.JobId).to.equal(first.server.jobId);
			});
		});
	});

	describe("a running server's expired lock, after MemoryStore has lost all heartbeats", () => {
		it("is kept, whichever server reads the empty map and when [long]", () => {
			for (let offset = 0; offset < 3.2; offset += 0.4) {
				play((first, world) => {
					const second = new Game(world, { driver: { lockWaitSeconds: 5 } }).attach();
					first.join(7);
					world.wait(SETTLE_SECONDS);
					first.server.partition("DataStore");
					first.server.partition("Messaging");
					world.wait(620 + offset);
					loseMap(world);
					world.wait(0.1);
					expect(second.wait(second.server.join(7)).success).to.equal(false);
					expect(first.lock()?.JobId).to.equal(first.server.jobId);
				});
			}
		});
	});

	describe("a running server's expired lock, requested by a new server after all heartbeats were lost", () => {
		it("is kept, because even a new server detects the loss [long]", () => {
			for (let offset = 0; offset < 3.2; offset += 0.4) {
				play((first, world) => {
					first.join(7);
					world.wait(SETTLE_SECONDS);
					first.server.partition("DataStore");
					first.server.partition("Messaging");
					world.wait(620 + offset);
					const second = new Game(world, { driver: { lockWaitSeconds: 3 } }).attach();
					world.wait(7);
					loseMap(world);
					expect(second.wait(second.server.join(7)).success).to.equal(false);
					expect(first.lock()?.JobId).to.equal(first.server.jobId);
				});
			}
		});
	});

	describe("a running server's expired lock, requested by a server that was frozen when heartbeats were lost", () => {
		it("is kept, because one missing heartbeat proves nothing", () => {
			play((first, world) => {
				const second = new Game(world).attach();
				first.join(7);
				world.wait(SETTLE_SECONDS);
				first.server.partition("DataStore");
				first.server.partition("Messaging");
				world.wait(600);
				second.server.pause();
				world.wait(20);
				awaitBeat(first.server);
				loseMap(world);
				second.server.resume();
				expect(second.wait(second.server.join(7)).success).to.equal(false);
				expect(first.lock()?.JobId).to.equal(first.server.jobId);
			});
		});
	});

	describe("an expired lock whose holder's heartbeat cannot be read", () => {
		it("is taken, because a failed read does not protect it", () => {
			play((first, world) => {
				const second = new Game(world).attach();
				first.join(7);
				world.wait(SETTLE_SECONDS);
				first.server.crash();
				world.wait(610);
				second.server.partition("MemoryStore");
				second.join(7);
				expect(second.lock()?.JobId).to.equal(second.server.jobId);
				expect(second.warned("which has not written it for over 600 s")).to.equal(1);
			});
		});
	});

	// Rule 3.2.
	describe("a running server keeps its locks", () => {
		it("when the heartbeat map is lost and its heartbeats fail for 20 s, whatever SetAsync returns [long]", () => {
			for (const memorySetTellsCreation of [true, false]) {
				for (const offset of [0, 0.7, 1.5, 2.2, 2.9]) {
					playWith({ switches: { memorySetTellsCreation } }, (first, world) => {
						const second = new Game(world, { driver: { lockWaitSeconds: 40 } }).attach();
						const { profile } = first.join(7);
						world.wait(SETTLE_SECONDS + offset);
						first.server.partition("Messaging");
						first.server.partition("MemoryStore");
						withoutRequestBox(first);
						loseMap(world);
						const player = second.server.join(7);
						world.wait(20);
						first.server.heal("MemoryStore");
						expect(second.wait(player).success).to.equal(false);
						expect(profile.active).to.equal(true);
						expect(second.warned("took the lock")).to.equal(0);
					});
				}
			}
		});

		it("when its own calls to MemoryStore fail, hang or are throttled for a minute [long]", () => {
			for (const effect of ["failBefore", "hang", "throttle"] as const) {
				for (const offset of [0, 1, 2]) {
					play((first, world) => {
						const second = new Game(world, { driver: { lockWaitSeconds: 40 } }).attach();
						const { profile } = first.join(7);
						world.wait(SETTLE_SECONDS + offset);
						first.server.partition("Messaging");
						world.faults.add({ service: "MemoryStore", server: first.server, effect });
						const player = second.server.join(7);
						expect(second.wait(player).success).to.equal(false);
						expect(profile.active).to.equal(true);
					});
				}
			}
		});

		it("when MemoryStore fails for everyone", () => {
			play((first, world) => {
				const second = new Game(world, { driver: { lockWaitSeconds: 40 } }).attach();
				const { profile } = first.join(7);
				world.wait(SETTLE_SECONDS);
				first.server.partition("Messaging");
				withoutRequestBox(first);
				world.faults.add({ service: "MemoryStore", effect: "failBefore", until: world.now() + 30 });
				expect(second.wait(second.server.join(7)).success).to.equal(false);
				expect(profile.active).to.equal(true);
			});
		});
	});

	describe("a stopped server's lock", () => {
		it("rule 3.2: is taken only 30 s after the heartbeat map was lost", () => {
			play((first, world) => {
				const second = new Game(world, { driver: { lockWaitSeconds: 60 } }).attach();
				first.join(7);
				world.wait(SETTLE_SECONDS);
				first.server.crash();
				loseMap(world);
				const since = world.now();
				second.join(7);
				const took = world.now() - since;
				expect(took >= 30 && took < 42).to.equal(true);
			});
		});

		it("is taken later if there is no primary log and SetAsync does not report new keys", () => {
			playWith({ switches: { memorySetTellsCreation: false } }, (first, world) => {
				const second = new Game(world).attach();
				first.join(7);
				world.wait(SETTLE_SECONDS);
				awaitBeat(first.server);
				const since = world.now();
				first.server.crash();
				loseTails(first.server);
				second.join(7);
				const took = world.now() - since;
				expect(took >= 21 && took < 26).to.equal(true);
			});
		});

		it("rule 3.2: without a primary log, is not taken by a server with under 13 s of its own heartbeats", () => {
			play((first, world) => {
				first.join(7);
				first.server.crash();
				world.wait(60);
				loseTails(first.server);
				const second = new Game(world).attach();
				const since = world.now();
				second.join(7);
				expect(world.now() - since >= 13).to.equal(true);
			});
		});

		it("is taken with a warning that names the key, store and JobId", () => {
			play((first, world) => {
				const second = new Game(world).attach();
				first.join(7);
				world.wait(SETTLE_SECONDS);
				first.server.crash();
				second.join(7);
				const text = `took the lock of "${KEY}" in store "${STORE}" from server ${first.server.jobId}, which has stopped`;
				expect(second.warned(text)).to.equal(1);
			});
		});
	});

	describe("MemoryStore that hangs", () => {
		it("delays no join of a free key, and a handover by a few seconds at most", () => {
			simulate({}, (world) => {
				const [first, second] = settledPair(world);
				first.join(7);
				world.faults.add({ service: "MemoryStore", effect: "hang" });
				const since = world.now();
				second.join(8);
				expect(world.now() - since < 0.2).to.equal(true);
				second.join(7);
				expect(world.now() - since < 6).to.equal(true);
			});
		});

		it("delays a new server's first join by a second at most", () => {
			play((lobby, world) => {
				world.faults.add({ service: "MemoryStore", effect: "hang" });
				const fresh = new Game(world).attach();
				const since = world.now();
				fresh.join(7);
				expect(world.now() - since < 1.3).to.equal(true);
				expect(flagOf(lobby)).to.equal(false);
			});
		});
	});
};
