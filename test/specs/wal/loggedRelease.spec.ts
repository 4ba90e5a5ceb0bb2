import { Generation, TAILS_NAME } from "../../../src/wal/generation";
import { StoredTail } from "../../../src/record/tail";
import { TailSlot, TailSlots, TailSource } from "../../../src/wal/slots";
import { topicOf } from "../../../src/handoff/wire";
import { Fault } from "../../../kit/cloud/faults";
import { World } from "../../../kit/cloud/world";
import { must, same } from "../assertions";
import { ANN, BOB, CAT, keyOf, playPets } from "../commits/petShop";
import { CACHE_SECONDS, Arrival, Coins, Game, KEY, playWith, STORE } from "../game";
import { awaitBeat, PROFILES, Servers, withoutTails, withServers } from "../handoff/servers";

/** How the data store treats the holder's writes. */
const OUTAGES: ReadonlyArray<readonly [how: string, fault: Pick<Fault, "effect" | "lands" | "seconds">]> = [
	["fail", { effect: "failBefore" }],
	["hang", { effect: "hang" }],
	["land without an answer", { effect: "loseAnswer" }],
	["land 25 s late", { effect: "landLate", seconds: 25 }],
	["land now and 25 s later", { effect: "duplicate", seconds: 25 }],
];

/** The user is in with `coins`, and keeps the session whatever lands later. */
function expectIn(
	servers: Servers,
	world: World,
	host: Game,
	{ profile, cause, player }: Arrival,
	coins: number,
): void {
	must(profile !== undefined, `the join failed: ${cause}`);
	must(profile.data.coins === coins, `the user comes back to ${profile.data.coins} coins, not ${coins}`);
	host.set(profile, 20);
	host.save(profile).unwrap();
	world.wait(60);
	must(profile.active && host.holds(), "the session has not lasted");
	servers.end(host, player, 20);
}

/** The join has failed after its 15 s, and the record is as it was. */
function expectOut({ s1 }: Servers, { cause, seconds }: Arrival): void {
	must(cause?.type === "profile_locked", `the join ended with ${cause?.type}`);
	must(seconds >= 15 && seconds < 18, `the join took ${seconds} s`);
	must(s1.holds() && s1.coins() === 5, "the record has changed");
}

/** From now on the holder's writes fail; 5 coins are stored, and 4 more are not. */
function stall(servers: Servers) {
	const joined = servers.settle(servers.s1, 5, 4);
	return { ...joined, outage: servers.s1.fault({ op: "UpdateAsync", effect: "failBefore" }) };
}

/** Whether a server's primary log gives the user's lock up. */
function isReleaseLogged(world: World, { server }: Pick<Game, "server">, key = KEY): boolean {
	const entry = world.services.memory.memory.inspect(TAILS_NAME, server.jobId)?.value as Generation | undefined;
	const tails = entry?.T as unknown as Record<string, Record<string, { R?: true }> | undefined> | undefined;
	return tails?.[STORE]?.[key]?.R === true;
}

/** Has a server look for a logged release in the holder's primary log. */
function pretendReply(holder: Game, { server }: Game): void {
	const reply = { T: "R", D: STORE, K: KEY, E: holder.server.jobId };
	holder.run(() => holder.server.platform.messaging.PublishAsync(topicOf(server.jobId), reply));
}

/** The holder has given the lock up, and the player is gone from both servers again. */
function released(servers: Servers, world: World) {
	const { s1, s2 } = servers;
	const { player, outage } = stall(servers);
	const reply = servers.deafen(s2);
	const coming = s2.coming();
	world.waitUntil(() => isReleaseLogged(world, s1), 10);
	s1.server.leave(player);
	s2.server.leave(coming.player);
	world.wait(3);
	reply();
	return outage;
}

// Rules T4a.1, T4a.4 and T4a.5: a living server whose writes fail gives its locks up through MemoryStore.
export = () => {
	it("a server that resumes after a long freeze warns with session_lost about an edit that the next holder never got", () => {
		playWith({}, (lobby: Game, world) => {
			const { profile } = lobby.join();
			world.wait(20);
			lobby.earn(profile, 5).unwrap();
			lobby.server.pause();
			// Without MemoryStore, the next server takes the expired lock and leaves the log open.
			const other = new Game(world).attach();
			other.server.partition("MemoryStore");
			other.joinUntilIn(undefined, 700);
			lobby.fault({ effect: "delay", seconds: 3 });
			lobby.server.resume();
			world.wait(20);
			expect(lobby.coins()).to.equal(0);
			expect(lobby.warned("session_lost")).to.equal(1);
		});
	});

	for (const unsaved of [0, 4]) {
		it(`rule T4a.3: a slow release reports no lock_lost if the next server got its data from the log (${unsaved} unsaved coins)`, () => {
			withServers({}, (servers, world) => {
				const { s1, s2 } = servers;
				const { profile } = servers.settle(s1, 5, unsaved);
				const ends = new Array<string>();
				profile.onReleased.connect(() => ends.push("released"));
				profile.onLockLost.connect((why) => ends.push(why.type));
				s1.fault({ key: KEY, op: "UpdateAsync", effect: "delay", seconds: 4.5, count: 1 });
				expect(s2.join().profile.data.coins).to.equal(5 + unsaved);
				world.wait(10);
				expect(ends.join()).to.equal(unsaved === 0 ? "released" : "unknown_outcome");
			});
		});
	}

	for (const latency of PROFILES) {
		describe(`a holder whose DataStore writes fail passes the lock and data on through its log (latency: ${latency})`, () => {
			for (const [how, fault] of OUTAGES) {
				it(`the next server loads all changes within 6 s if the holder's writes ${how}`, () => {
					withServers({ profile: latency }, (servers, world) => {
						const { s1, s2 } = servers;
						servers.settle(s1, 5, 4);
						const outage = s1.fault({ op: "UpdateAsync", ...fault });
						const arrival = s2.arrive();
						must(arrival.seconds < 6, `the join took ${arrival.seconds} s`);
						outage.remove();
						expectIn(servers, world, s2, arrival, 9);
						must(servers.takings() === 0, "a server warned of a lock that was given up");
						must(s1.server.kicks.size() === 1, `the user was sent away ${s1.server.kicks.size()} times`);
					});
				});
			}

			it("a newly started server loads all changes within 6 s if the player left the holder earlier", () => {
				withServers({ profile: latency }, (servers, world) => {
					const { player } = stall(servers);
					servers.s1.server.leave(player);
					world.wait(20);
					const fresh = new Game(world).attach();
					const arrival = fresh.arrive();
					must(arrival.seconds < 6, `the join took ${arrival.seconds} s`);
					expectIn(servers, world, fresh, arrival, 9);
				});
			});

			it("the next server asks again, and loads within 10 s, if the holder's reply is lost", () => {
				withServers({ profile: latency }, (servers, world) => {
					const { s1, s2 } = servers;
					stall(servers);
					const store = topicOf(s2.server.jobId);
					world.faults.add({ service: "Messaging", op: "Deliver", store, effect: "drop", count: 1 });
					const arrival = s2.arrive();
					must(arrival.seconds > 4 && arrival.seconds < 10, `the join took ${arrival.seconds} s`);
					expectIn(servers, world, s2, arrival, 9);
					must(s1.server.kicks.size() === 1, "the user was sent away twice");
				});
			});
		});
	}

	it("a player who rejoined and left again while the holder's writes fail is handed off with all changes", () => {
		withServers({}, (servers, world) => {
			const { s1, s2 } = servers;
			const { player } = stall(servers);
			world.wait(CACHE_SECONDS);
			s1.server.leave(player);
			world.wait(2);
			const back = s1.arrive();
			s1.earn(back.profile!, 1);
			s1.server.leave(back.player);
			world.wait(2);
			const arrival = s2.arrive();
			expect(arrival.seconds < 6).to.equal(true);
			expectIn(servers, world, s2, arrival, 10);
		});
	});

	it("a holder whose DataStore writes fail also hands off a profile without unsaved changes", () => {
		withServers({}, (servers, world) => {
			servers.settle(servers.s1, 5);
			servers.s1.fault({ op: "UpdateAsync", effect: "failBefore" });
			expectIn(servers, world, servers.s2, servers.s2.arrive(), 5);
		});
	});

	it("a holder that cannot save can hand off players again once its log has recovered from an outage", () => {
		withServers({}, (servers, world) => {
			const { s1, s2 } = servers;
			const { profile } = servers.settle(s1, 5, 1);
			const outage = withoutTails(s1);
			awaitBeat(s1.server);
			world.wait(1);
			// Now its tails are those of before.
			s1.save(profile).unwrap();
			outage.remove();
			world.wait(4);
			s1.fault({ op: "UpdateAsync", effect: "failBefore" });
			const arrival = s2.arrive();
			expect(arrival.seconds < 6).to.equal(true);
			expectIn(servers, world, s2, arrival, 6);
		});
	});

	it("a holder that cannot save hands off a player within 10 s even if its first log write fails", () => {
		withServers({}, (servers, world) => {
			const { s1, s2 } = servers;
			stall(servers);
			const coming = s2.coming();
			const outage = withoutTails(s1);
			world.wait(2);
			outage.remove();
			const arrival = coming.wait();
			must(arrival.seconds < 10, `the join took ${arrival.seconds} s`);
			expectIn(servers, world, s2, arrival, 9);
		});
	});

	describe("a holder whose DataStore writes fail keeps the lock", () => {
		it("rule T4a.2: while its log fails too, and a player who returns to that server gets the same profile", () => {
			withServers({}, (servers, world) => {
				const { s1, s2 } = servers;
				const { player, profile, outage } = stall(servers);
				withoutTails(s1);
				world.wait(4);
				expectOut(servers, s2.arrive());
				s1.server.leave(player);
				const back = s1.arrive();
				expect(back.profile).to.equal(profile);
				expect(back.seconds < 1).to.equal(true);
				outage.remove();
				expectIn(servers, world, s1, back, 9);
			});
		});

		it("rule T4a.2: if the changes are too large for the MemoryStore log, since a handoff would lose them", () => {
			interface Notes extends Coins {
				readonly notes?: string;
			}
			playWith<Notes>({}, (first, world) => {
				const second = new Game<Notes>(world).attach();
				world.wait(20);
				const { player, profile } = first.join();
				first.run(() => profile.update((data) => ({ ...data, notes: string.rep("n", 30000) }))).unwrap();
				first.fault({ op: "UpdateAsync", effect: "failBefore" });
				world.wait(CACHE_SECONDS);
				expect(second.arrive().cause?.type).to.equal("profile_locked");
				expect(first.holds()).to.equal(true);
				first.server.leave(player);
				expect(first.arrive().profile).to.equal(profile);
			});
		});
	});

	it("a holder that cannot save keeps offering the lock in its log until the release is saved with the data", () => {
		withServers({}, (servers, world) => {
			const { s1 } = servers;
			const outage = released(servers, world);
			world.wait(100);
			expect(isReleaseLogged(world, s1)).to.equal(true);
			outage.remove();
			s1.waitUntilFree();
			expect(s1.coins()).to.equal(9);
			world.wait(4);
			expect(isReleaseLogged(world, s1)).to.equal(false);
		});
	});

	describe("a player who returns to a holder that cannot save, and has offered the lock to other servers,", () => {
		it("rule T4a.4: gets the profile once the DataStore works, and other servers can no longer take the lock", () => {
			withServers({}, (servers, world) => {
				const { s1, s2 } = servers;
				const outage = released(servers, world);
				// From here on others read the old primary log.
				withoutTails(s1);
				const coming = s1.coming();
				world.wait(3);
				expect(coming.ended).to.equal(undefined);
				outage.remove();
				const { profile } = coming.wait();
				expect(profile?.data.coins).to.equal(9);
				s1.set(profile!, 12);
				expect(isReleaseLogged(world, s1)).to.equal(true);
				servers.deafen(s1);
				const other = s2.coming();
				world.wait(1);
				pretendReply(s1, s2);
				expect(other.wait().cause?.type).to.equal("profile_locked");
				expect(profile!.active && s1.holds()).to.equal(true);
			});
		});

		it("rule T4a.3: loses no changes if the holder crashes while the rejoin waits and its DataStore log fails", () => {
			playPets((shop, other, world) => {
				shop.outage({ effect: "hang", key: keyOf(ANN) });
				shop.outage();
				shop.start(() => shop.of(CAT).edit((data) => (data.plot = "x".rep(50_000))));
				for (const user of [ANN, BOB]) shop.pay(user);
				const coming = other.coming(ANN);
				world.waitUntil(() => isReleaseLogged(world, shop, keyOf(ANN)), 15);
				other.server.leave(coming.player);
				world.wait(25);
				shop.coming(ANN);
				// Another logged release causes a refresh.
				other.join(BOB);
				shop.server.crash();
				expect(other.joinUntilIn(ANN).profile.data.coins).to.equal(1);
			});
		});

		it("fails to load with already_loaded after 15 s of the outage, and can still load on another server", () => {
			withServers({}, (servers, world) => {
				const { s1, s2 } = servers;
				const outage = released(servers, world);
				const { cause, seconds, player } = s1.arrive();
				expect(cause?.type).to.equal("already_loaded");
				expect(seconds >= 15 && seconds < 16).to.equal(true);
				s1.server.leave(player);
				const arrival = s2.arrive();
				expect(arrival.seconds < 6).to.equal(true);
				outage.remove();
				expectIn(servers, world, s2, arrival, 9);
			});
		});

		it("rule T4a.5: is kicked while the DataStore fails, even if no write of the release can have been applied", () => {
			withServers({}, (servers, world) => {
				const { s1, s2 } = servers;
				const { player, profile } = stall(servers);
				world.wait(CACHE_SECONDS);
				s2.set(s2.join().profile, 11);
				s1.server.leave(player);
				const back = s1.arrive();
				expect(back.cause?.type).to.equal("already_loaded");
				expect(s1.server.kicks.size()).to.equal(2);
				expect(profile.active).to.equal(false);
			});
		});

		it("also fails to load with already_loaded if the holder cannot tell whether its offer was stored", () => {
			withServers({}, (servers, world) => {
				const { s1, s2 } = servers;
				const { player } = stall(servers);
				// The first one goes ahead of the release.
				const fault = { store: TAILS_NAME, server: s1.server, nth: 2, effect: "loseAnswer" } as const;
				world.faults.add({ service: "MemoryStore", ...fault });
				const coming = s2.coming();
				world.waitUntil(() => isReleaseLogged(world, s1), 10);
				s1.server.leave(player);
				s2.server.leave(coming.player);
				expect(s1.arrive().cause?.type).to.equal("already_loaded");
			});
		});

		it("gets a new lock, which another server cannot take by means of the old offer", () => {
			withServers({}, (servers, world) => {
				const { s1, s2 } = servers;
				const before = released(servers, world);
				const token = s1.lock()!.Token;
				const coming = s1.coming();
				world.wait(0.5);
				// Its write lands, and nobody hears of it.
				before.remove();
				const outage = s1.fault({ op: "UpdateAsync", effect: "loseAnswer" });
				world.wait(5);
				expect(s1.lock()?.Token !== token && coming.ended === undefined).to.equal(true);
				const other = s2.coming();
				world.wait(0.3);
				pretendReply(s1, s2);
				world.wait(2);
				expect(s1.holds()).to.equal(true);
				outage.remove();
				expect(other.wait().profile?.data.coins).to.equal(9);
			});
		});

		it("loads the newer data if another server has had the profile in the meantime", () => {
			withServers({}, (servers, world) => {
				const { s1, s2 } = servers;
				const { player, outage } = stall(servers);
				s1.server.leave(player);
				const there = s2.arrive();
				s2.set(there.profile!, 11);
				s2.server.leave(there.player);
				s2.waitUntilFree();
				outage.remove();
				expectIn(servers, world, s1, s1.arrive(), 11);
			});
		});
	});

	it("the next server loads all changes if a holder that cannot save crashes after offering it the lock", () => {
		withServers({}, (servers, world) => {
			const { s1, s2 } = servers;
			released(servers, world);
			s1.server.crash();
			const arrival = s2.arrive();
			must(arrival.seconds < 10.5, `the join took ${arrival.seconds} s`);
			expectIn(servers, world, s2, arrival, 9);
		});
	});

	it("if two servers request a profile from a holder whose writes fail, both load its changes and one keeps it", () => {
		withServers({}, (servers, world) => {
			const { s2, s3 } = servers;
			stall(servers);
			const both = [s2.coming(), s3.coming()].map((coming) => coming.wait());
			expect(both.every(({ profile }) => profile?.data.coins === 9)).to.equal(true);
			world.wait(5);
			expect(both.filter(({ profile }) => profile!.active).size()).to.equal(1);
		});
	});

	it("a third server loads all changes if the second crashes right after a handoff from a holder that cannot save", () => {
		withServers({}, (servers, world) => {
			const { s2, s3 } = servers;
			stall(servers);
			s2.fault({ op: "UpdateAsync", key: KEY, durableOnly: true, effect: "crashAfter" });
			s2.coming();
			world.waitUntil(() => !s2.server.alive, 20);
			expectIn(servers, world, s3, s3.arrive(), 9);
		});
	});

	it("a shutdown whose saves fail offers no lock unasked, and its players are recovered as after a crash", () => {
		withServers({}, (servers, world) => {
			const { s1, s2 } = servers;
			const friend = s1.join(8);
			s1.set(friend.profile, 6);
			stall(servers);
			s1.server.shutdown();
			expect(isReleaseLogged(world, s1)).to.equal(false);
			world.wait(10);
			for (const [user, coins] of [
				[7, 9],
				[8, 6],
			]) {
				const { profile, seconds } = s2.arrive(user);
				expect(profile?.data.coins).to.equal(coins);
				expect(seconds < 6).to.equal(true);
			}
		});
	});

	it("rule T4a.1: a holder that cannot save no longer offers a lock once it has written its log without that offer", () => {
		withServers({}, ({ s1 }) => {
			const tails: Array<StoredTail> = [{ L: [], R: true }];
			const source = { collect: () => tails.pop(), confirm: () => {} } as TailSource;
			const [slots, slot] = [new TailSlots(s1.server.platform), new TailSlot(STORE, KEY, source)];
			for (const hasLoggedRelease of [true, false]) {
				slots.touch(slot, false);
				slots.collect();
				slots.confirm();
				if (slots.adoptReleases()) slots.confirmReleases();
				expect(slot.isReleaseStored).to.equal(hasLoggedRelease);
			}
		});
	});

	for (const effect of ["loseAnswer", "failBefore"] as const)
		for (const releasesAgain of [false, true]) {
			if (effect === "failBefore" && !releasesAgain) continue;
			it(`rule T4a.3: a holder's old offer of a lock does not hide the changes in a later ${releasesAgain ? "release" : "DataStore log"} (${effect})`, () => {
				playPets((shop, other, world) => {
					const outage = shop.outage();
					shop.start(() => shop.of(CAT).edit((data) => (data.plot = "x".rep(50_000))));
					for (const user of [ANN, BOB]) shop.pay(user);
					const blocked = other.outage({ key: keyOf(ANN), durableOnly: true });
					const coming = other.coming(ANN);
					world.waitUntil(() => isReleaseLogged(world, shop, keyOf(ANN)), 15);
					other.server.leave(coming.player);
					world.wait(25);
					shop.outage({ exceptStore: STORE, effect });
					for (const user of [BOB, CAT]) shop.outage({ key: keyOf(user) });
					outage.remove();
					shop.join(ANN);
					shop.outage({ key: keyOf(ANN) });
					shop.pay(ANN);
					world.wait(40);
					blocked.remove();
					other.join(BOB);
					same(isReleaseLogged(world, shop, keyOf(ANN)), true, "whether the release is still logged");
					if (!releasesAgain) shop.server.crash();
					same(other.joinUntilIn(ANN).profile.data.coins, 2, "Ann's coins");
				});
			});
		}
};
