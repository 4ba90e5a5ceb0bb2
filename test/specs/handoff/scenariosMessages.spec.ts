import { must } from "../assertions";
import { Game, KEY } from "../game";
import { PROFILES, withoutRequestBox, withServers } from "./servers";

/** A load that fails after it wrote the lock, three ways. */
const FAILING_LOADS = ["the check refuses the data", "a migration throws", "the player has left"] as const;

export = () => {
	for (const profile of PROFILES) {
		describe(`lost responses and failed loads, with ${profile} latency`, () => {
			it("an acquire that lost its response recognizes its own token on retry, and writes only once", () => {
				withServers({ profile }, (servers, world) => {
					const { s1, s2 } = servers;
					servers.visit(s1, 5);
					const since = world.now();
					s2.fault({ key: KEY, effect: "loseAnswer", count: 1 });
					const arrival = s2.arrive();
					must(arrival.profile?.data.coins === 5, "the join failed");
					expect(s2.record(KEY)!.Meta.Turn).to.equal(2);
					expect(servers.writes(since)).to.equal(1);
					servers.end(s2, arrival.player, 5);
				});
			});

			for (const why of FAILING_LOADS) {
				for (const failing of [0, 3]) {
					it(`a load that fails after locking (${why}) frees the lock, even if unlocking fails ${failing} times`, () => {
						withServers({ profile }, (servers, world) => {
							const { s1, s2 } = servers;
							servers.visit(s1, 5);
							const closed = new Game(world, {
								driver: {
									check: (value) =>
										why !== "the check refuses the data" ||
										(value as { coins: number }).coins !== 5,
									migrations:
										why === "a migration throws"
											? [{ name: "broken", migrate: () => error("no") }]
											: undefined,
								},
							}).attach();
							closed.fault({ key: KEY, effect: "failBefore", nth: 2, count: failing });
							const slow =
								why === "the player has left"
									? closed.fault({
											key: KEY,
											effect: "delay",
											stage: "respond",
											seconds: 2,
											count: 1,
										})
									: undefined;
							const player = closed.server.join(7);
							world.wait(1);
							if (slow !== undefined) closed.server.leave(player);
							closed.waitUntilFree(KEY, 30);
							expect(closed.coins(KEY)).to.equal(5);
							const arrival = s2.arrive();
							must(arrival.profile?.data.coins === 5, "the next load failed");
						});
					});
				}
			}
		});

		describe(`messages and handoff, with ${profile} latency`, () => {
			it("I15: repeated or late requests for an earlier lock get a reply, and do not end the current session", () => {
				withServers({ profile }, (servers, world) => {
					const { s1, s2 } = servers;
					const first = servers.settle(s1, 5);
					const old = s1.lock()!.Token;
					servers.end(s1, first.player, 5);
					const again = servers.settle(s1, 6, 1);
					expect(s1.lock()!.Token === old).to.equal(false);
					const since = world.now();
					for (let copy = 0; copy < 4; copy++) servers.request(s2, s1, old);
					world.wait(600);
					servers.request(s2, s1, old);
					world.wait(10);
					expect(servers.heard(s1, since)).to.equal(5);
					expect(servers.heard(s2, since) >= 5).to.equal(true);
					expect(again.profile.active).to.equal(true);
					expect(s1.server.kicks.size()).to.equal(0);
					expect(s1.holds()).to.equal(true);
					servers.end(s1, again.player, 7);
				});
			});

			it("I15: after a lost reply, polling finds the lock free within 2 s, and nothing is saved twice", () => {
				withServers({ profile }, (servers, world) => {
					const { s1, s2 } = servers;
					const { profile: held } = servers.settle(s1, 5, 1);
					let releasedAt = math.huge;
					held.onReleased.connect(() => (releasedAt = world.now()));
					servers.deafen(s2);
					const since = world.now();
					const arrival = s2.arrive();
					const arrivedAt = world.now();
					must(arrival.profile?.data.coins === 6, "the handoff failed");
					// A pause of 2 s and one load.
					expect(arrivedAt - releasedAt < 2 + 0.6).to.equal(true);
					expect(servers.writes(since, s1)).to.equal(1);
					world.wait(30);
					expect(servers.writes(since, s1)).to.equal(1);
				});
			});

			it("I15: a reply that arrives before the release is stored does not let the requester take the lock", () => {
				withServers({ profile }, (servers, world) => {
					const { s1, s2 } = servers;
					const { profile: held } = servers.settle(s1, 5, 1);
					const hear = servers.deafen(s1);
					const coming = s2.coming();
					for (let copy = 0; copy < 8; copy++) {
						world.wait(0.5);
						s1.run(() =>
							s1.server.platform.messaging.PublishAsync(`CKHandoff_${s2.server.jobId}`, {
								T: "R",
								D: "PlayerData",
								K: KEY,
							}),
						);
						must(coming.ended === undefined && s1.holds() && held.active, "a reply has moved the lock");
					}
					hear();
					s2.fault({ key: KEY, durableOnly: true, effect: "conflict", count: 1 });
					const arrival = coming.wait();
					must(arrival.profile?.data.coins === 6, "the handoff failed");
					expect(s2.record(KEY)!.Meta.Turn).to.equal(2);
				});
			});

			it("the requester crashes; the released key is loaded at once by a third server", () => {
				withServers({ profile }, (servers, world) => {
					const { s1, s2, s3 } = servers;
					servers.settle(s1, 5, 1);
					withoutRequestBox(s1);
					s2.coming();
					world.waitUntil(() => servers.heard(s1) > 0);
					s2.server.crash();
					s1.waitUntilFree(KEY, 10);
					const arrival = s3.arrive();
					must(arrival.profile?.data.coins === 6, "the third server's load failed");
					expect(arrival.seconds < (profile === "fast" ? 0.15 : 0.55)).to.equal(true);
				});
			});

			for (const answer of ["slow", "lost"] as const) {
				it(`a request during a departed player's load (response: ${answer}) is answered afterwards, leaving no lock`, () => {
					withServers({ profile }, (servers, world) => {
						const { s1, s2 } = servers;
						servers.visit(s1, 5);
						s1.fault({
							key: KEY,
							effect: answer === "slow" ? "delay" : "hang",
							lands: true,
							stage: "respond",
							seconds: 5,
							count: 1,
						});
						const gone = s1.server.join(7);
						world.waitUntil(() => s1.holds());
						s1.server.leave(gone);
						const arrival = s2.arrive();
						if (answer === "slow") {
							must(arrival.profile?.data.coins === 5, "the next server's load failed");
							expect(arrival.seconds < 9).to.equal(true);
							world.wait(60);
							expect(s2.holds()).to.equal(true);
						} else {
							// An answer that never comes is given up after 15 s, as the load's own deadline has it.
							world.wait(30);
							const later = arrival.profile !== undefined ? arrival : s2.arrive();
							must(later.profile?.data.coins === 5, "the lock was left behind");
						}
					});
				});
			}
		});
	}
};
