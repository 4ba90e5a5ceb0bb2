import { topicOf } from "../../../src/handoff/wire";
import { World } from "../../../kit/cloud/world";
import { failureOf, must } from "../assertions";
import { KEY } from "../game";
import { PROFILES, Servers, withServers } from "./servers";

const WORST_WRITE = { fast: 0.08, near: 0.29, live: 0.5 };

function sentBy(servers: Servers, world: World, since: number): Array<number> {
	return world.trace
		.select({ service: "Messaging", op: "PublishAsync", server: servers.s2.server, since })
		.map(({ at }) => at - since);
}

export = () => {
	for (const profile of PROFILES) {
		describe(`release requests between servers, with ${profile} latency`, () => {
			it("a handoff takes one request, kick, save and reply, and the new server gets the latest data", () => {
				withServers({ profile }, (servers, world) => {
					const { s1, s2 } = servers;
					const before = servers.settle(s1, 5, 1);
					const since = world.now();
					const taker = s2.arrive();
					must(taker.profile?.data.coins === 6, "the handoff failed");
					expect(s1.server.kicks.size()).to.equal(1);
					expect(s1.server.kicks[0].player).to.equal(before.player);
					expect(s1.server.kicks[0].message).to.equal("You joined another server.");
					expect(servers.writes(since, s1)).to.equal(1);
					expect(before.profile.active).to.equal(false);
					expect(
						world.trace.count({ service: "Messaging", op: "PublishAsync", server: s2.server, since }),
					).to.equal(1);
					expect(
						world.trace.count({ service: "Messaging", op: "PublishAsync", server: s1.server, since }),
					).to.equal(1);
					expect(taker.seconds < (profile === "fast" ? 1.5 : 7)).to.equal(true);
					servers.end(s2, taker.player, 6);
				});
			});

			it("onReleasing handlers run before the last save of a session that is handed over", () => {
				withServers({ profile }, (servers) => {
					const { s1, s2 } = servers;
					const before = servers.settle(s1, 5);
					before.profile.onReleasing((leaving) =>
						leaving.update((data) => ({ ...data, coins: data.coins + 10 })),
					);
					const taker = s2.arrive();
					must(taker.profile?.data.coins === 15, "the handler's change is missing");
				});
			});

			it("a request for a key that is still loading is handled when the load ends", () => {
				withServers({ profile }, (servers, world) => {
					const { s1, s2 } = servers;
					const slow = { effect: "delay", stage: "respond", seconds: 3, count: 1 } as const;
					s1.fault({ key: KEY, ...slow });
					// Only the first request arrives, while the load still waits for its answer.
					const later = { op: "PublishAsync", server: s2.server, nth: 2, effect: "drop" } as const;
					world.faults.add({ service: "Messaging", ...later });
					s1.coming();
					world.waitUntil(() => s1.lock() !== undefined, 5);
					const taker = s2.arrive();
					must(taker.profile !== undefined, "the handoff failed");
					expect(s1.server.kicks.size()).to.equal(1);
				});
			});

			it("the request is repeated every 4 s until the load ends", () => {
				withServers({ profile }, (servers, world) => {
					const { s1, s2 } = servers;
					servers.settle(s1, 5);
					servers.deafen(s1);
					const since = world.now();
					const taker = s2.arrive();
					must(taker.cause?.type === "profile_locked", "the join worked");
					world.wait(20);
					const sent = sentBy(servers, world, since);
					expect(sent.size()).to.equal(4);
					for (let place = 1; place < sent.size(); place++) {
						expect(math.abs(sent[place] - sent[0] - 4 * place) < 0.1).to.equal(true);
					}
				});
			});

			it("a load retries a locked record after 0.5 s, 1 s, then every 2 s", () => {
				withServers({ profile, firstDriver: { handoff: false } }, (servers, world) => {
					const { s1, s2 } = servers;
					servers.settle(s1, 5);
					const since = world.now();
					const taker = s2.arrive();
					must(taker.cause?.type === "profile_locked", "the join worked");
					expect(taker.seconds >= 15 && taker.seconds < 15 + WORST_WRITE[profile] + 0.1).to.equal(true);
					const calls = world.trace
						.select({ service: "DataStore", key: KEY, server: s2.server, since })
						.filter(({ outcome }) => outcome !== "cached");
					const pauses = calls.map((call, place) =>
						place === 0 ? 0 : call.at - calls[place - 1].answeredAt!,
					);
					const planned = [0, 0.5, 1, 2, 2, 2];
					planned.forEach((seconds, place) => {
						// A server's frame is 1/60 s.
						expect(pauses[place] >= seconds - 0.001 && pauses[place] < seconds + 0.06).to.equal(true);
					});
				});
			});

			it("every server that asked gets a reply", () => {
				withServers({ profile }, (servers, world) => {
					const { s1, s2, s3 } = servers;
					const before = servers.settle(s1, 5);
					const token = s1.lock()!.Token;
					s1.fault({ key: KEY, effect: "delay", seconds: 4, count: 1 });
					const since = world.now();
					servers.request(s2, s1, token);
					servers.request(s3, s1, token);
					servers.request(s3, s1, token);
					world.wait(10);
					expect(before.profile.active).to.equal(false);
					expect(servers.heard(s2, since)).to.equal(1);
					expect(servers.heard(s3, since)).to.equal(1);
				});
			});

			it("several requests for one lock cause only one kick and one save", () => {
				withServers({ profile }, (servers, world) => {
					const { s1, s2, s3 } = servers;
					servers.settle(s1, 5, 1);
					const token = s1.lock()!.Token;
					const since = world.now();
					for (let copy = 0; copy < 4; copy++) servers.request(copy % 2 === 0 ? s2 : s3, s1, token);
					world.wait(10);
					expect(s1.server.kicks.size()).to.equal(1);
					expect(servers.writes(since, s1)).to.equal(1);
					expect(s1.coins(KEY)).to.equal(6);
				});
			});

			it("a request makes the holder retry its failed final save at once, which completes the handoff", () => {
				withServers({ profile }, (servers, world) => {
					const { s1, s2 } = servers;
					const before = servers.settle(s1, 5, 1);
					const down = s1.fault({ key: KEY, effect: "failBefore" });
					s1.server.leave(before.player);
					world.wait(9);
					down.remove();
					const taker = s2.arrive();
					must(taker.profile?.data.coins === 6, "the handoff failed");
					expect(taker.seconds < (profile === "fast" ? 1.5 : 7)).to.equal(true);
				});
			});
		});
	}

	describe("rule 4.5: which release requests get a reply, and which end a session", () => {
		it("a request for a key that is not held, or with the wrong token, gets an immediate reply and ends no session", () => {
			withServers({}, (servers, world) => {
				const { s1, s2 } = servers;
				const since = world.now();
				servers.request(s2, s1, "unknown");
				world.wait(0.5);
				expect(servers.heard(s2, since)).to.equal(1);
				const before = servers.settle(s1, 5);
				servers.request(s2, s1, "unknown");
				world.wait(0.5);
				expect(servers.heard(s2, since)).to.equal(2);
				expect(before.profile.active).to.equal(true);
			});
		});

		it("a request without a token ends no live session", () => {
			withServers({}, (servers, world) => {
				const { s1, s2 } = servers;
				const before = servers.settle(s1, 5);
				servers.request(s2, s1, undefined);
				world.wait(5);
				expect(before.profile.active).to.equal(true);
				expect(s1.server.kicks.size()).to.equal(0);
			});
		});

		it("a request without a token for a key that is not held is answered", () => {
			withServers({}, (servers, world) => {
				const { s1, s2 } = servers;
				const since = world.now();
				servers.request(s2, s1, undefined);
				world.wait(0.5);
				expect(servers.heard(s2, since)).to.equal(1);
			});
		});

		it("a manually loaded profile is only notified, and the requester gets it as soon as the game releases it", () => {
			withServers({}, (servers, world) => {
				const { s1, s2 } = servers;
				const profile = s1.load(KEY);
				s1.set(profile, 6);
				let asked: string | undefined;
				profile.onReleaseRequested.connect((requester) => (asked = requester));
				const taker = s2.coming();
				world.wait(3);
				expect(asked).to.equal(s2.server.jobId);
				expect(profile.active).to.equal(true);
				const since = world.now();
				s1.release(profile).unwrap();
				const arrival = taker.wait();
				must(arrival.profile?.data.coins === 6, "the handoff failed");
				expect(world.now() - since < 0.6).to.equal(true);
			});
		});

		it("rule 2.4: load and restoreAt without a player return profile_locked at once and send no request", () => {
			withServers({}, (servers, world) => {
				const { s1, s2 } = servers;
				servers.settle(s1, 5);
				const earlier = world.cloudTime();
				world.wait(5);
				const since = world.now();
				const answer = failureOf(s2.tryLoad(KEY));
				expect(answer.type).to.equal("profile_locked");
				expect(answer.holder?.jobId).to.equal(s1.server.jobId);
				expect(failureOf(s2.run(() => s2.driver.restoreAt(KEY, earlier))).type).to.equal("profile_locked");
				expect(world.now() - since < 0.4).to.equal(true);
				expect(world.trace.count({ service: "Messaging", since })).to.equal(0);
				expect(world.trace.count({ service: "MemoryStore", op: "GetAsync", since })).to.equal(0);
			});
		});
	});

	describe("a load that waits for a lock", () => {
		it("retries at once if the holder's reply arrives during an attempt", () => {
			withServers({}, (servers, world) => {
				const { s1, s2 } = servers;
				servers.settle(s1, 5, 1);
				const hear = servers.deafen(s1);
				const taker = s2.coming();
				world.wait(6);
				hear();
				// The attempt that sees the lock still there hears so only after the release and its reply.
				const slow = s2.fault({ key: KEY, effect: "delay", stage: "respond", seconds: 4, count: 1 });
				world.waitUntil(() => slow.hits > 0);
				const arrival = taker.wait();
				const calls = world.trace.select({ service: "DataStore", key: KEY, server: s2.server });
				const [before, last] = [calls[calls.size() - 2], calls[calls.size() - 1]];
				must(arrival.profile?.data.coins === 6, "the handoff failed");
				expect(last.at - before.answeredAt! < 0.1).to.equal(true);
			});
		});

		it("sends a release request to a new holder without waiting for the repeat interval", () => {
			withServers({}, (servers, world) => {
				const { s1, s2, s3 } = servers;
				servers.settle(s1, 5);
				const hear = servers.deafen(s1);
				const since = world.now();
				const taker = s2.coming();
				world.wait(1);
				// S3 gets it first.
				hear();
				const token = s1.lock()!.Token;
				servers.deafen(s2);
				const other = s3.coming();
				servers.request(s3, s1, token);
				const first = other.wait();
				const second = taker.wait();
				must(first.profile !== undefined || second.profile !== undefined, "nobody has the profile");
				const asked = world.trace.select({ op: "PublishAsync", server: s2.server, since, upTo: since + 4 });
				expect(asked.map(({ store }) => store!).join()).to.equal(
					[s1, s3].map(({ server }) => topicOf(server.jobId)).join(),
				);
				must(second.profile !== undefined, "S2 has not got it");
				expect(second.seconds < 6).to.equal(true);
			});
		});
	});

	describe("rule 1.4: no orphan locks", () => {
		it("a load's write that arrives after the load has failed takes no lock", () => {
			withServers({}, (servers, world) => {
				const { s1, s2 } = servers;
				servers.visit(s2, 5);
				s1.fault({ key: KEY, durableOnly: true, effect: "landLate", seconds: 20, count: 1 });
				const gone = s1.server.join(7);
				world.wait(0.2);
				s1.server.leave(gone);
				world.wait(5);
				servers.visit(s2, 8);
				world.wait(30);
				expect(s1.lock()).to.equal(undefined);
			});
		});

		it("a release request for a lock without a session makes its server remove that lock", () => {
			withServers({}, (servers) => {
				const { s1, s2, s3 } = servers;
				servers.visit(s2, 8);
				s1.leaveOrphan();
				const taker = s3.arrive();
				must(taker.profile?.data.coins === 8, `the orphan was left: ${taker.cause}`);
				expect(taker.seconds < 1.5).to.equal(true);
				servers.end(s3, taker.player, 8);
			});
		});

		it("a load's write that is duplicated after its session and a later one have ended leaves no lock", () => {
			withServers({}, (servers, world) => {
				const { s1, s2, s3 } = servers;
				s1.fault({ key: KEY, durableOnly: true, effect: "duplicate", seconds: 20, count: 1 });
				servers.visit(s1, 5);
				servers.visit(s2, 8);
				world.wait(30);
				expect(s1.holds()).to.equal(false);
				const taker = s3.arrive();
				must(taker.profile?.data.coins === 8, `the orphan was left: ${taker.cause}`);
				expect(taker.seconds < 1.5).to.equal(true);
				servers.end(s3, taker.player, 8);
			});
		});

		it("two servers that request the same orphaned lock at once both get a reply", () => {
			withServers({}, (servers, world) => {
				const { s1, s2, s3 } = servers;
				const since = world.now();
				servers.request(s2, s1, "orphan");
				servers.request(s3, s1, "orphan");
				world.wait(1);
				expect(servers.heard(s2, since)).to.equal(1);
				expect(servers.heard(s3, since)).to.equal(1);
			});
		});

		it("repeated requests for one orphaned lock share one retry loop while the DataStore fails", () => {
			withServers({}, (servers, world) => {
				const { s1, s2 } = servers;
				s1.fault({ key: KEY, effect: "failBefore" });
				for (let count = 0; count < 10; count++) {
					servers.request(s2, s1, "orphan");
					world.wait(4);
				}
				const since = world.now();
				world.wait(60);
				expect(world.trace.count({ key: KEY, server: s1.server, since })).to.equal(2);
			});
		});

		it("a server takes over its own orphaned lock when it loads the key", () => {
			withServers({}, (servers) => {
				const { s1, s2 } = servers;
				servers.visit(s2, 8);
				s1.leaveOrphan();
				const back = s1.arrive();
				must(back.profile?.data.coins === 8, `the join failed: ${back.cause}`);
				servers.end(s1, back.player, 8);
			});
		});

		it("a late request for an orphaned lock does not end a newer session on that key", () => {
			withServers({}, (servers, world) => {
				const { s1, s2 } = servers;
				const before = servers.settle(s1, 5);
				for (const token of ["orphan", "another"]) servers.request(s2, s1, token);
				world.wait(3);
				expect(before.profile.active && s1.holds()).to.equal(true);
				servers.end(s1, before.player, 5);
			});
		});
	});
};
