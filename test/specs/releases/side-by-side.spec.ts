import { must, same } from "../assertions";
import { FAILOVER_RELEASES, LATER_RELEASES, RELEASES } from "./builds";
import { BOTH_WAYS, plus, sameData, withBuilds } from "./mixedGame";

export = () => {
	for (const release of RELEASES) {
		it(`a player moves between servers on version ${release} and the current one within 5 s, and loses nothing`, () => {
			withBuilds([release, "today"], (old, fresh, world) => {
				for (const hop of $range(0, 7)) {
					const host = hop % 2 === 0 ? old : fresh;
					const { player, profile, seconds } = host.arrive();
					same(profile?.data.coins, 100 + hop, "the coins");
					must(seconds < 5, `hop ${hop} took ${seconds} s`);
					host.change(profile!, (data) => plus(data, 1));
					world.wait(hop * 2);
					// In the later hops the next server has to ask for the record.
					if (hop < 3) host.server.leave(player);
				}
			});
		});
	}

	for (const builds of BOTH_WAYS) {
		describe(`between Baton versions, from ${builds[0]} to ${builds[1]}`, () => {
			it("logged changes are recovered after a crash", () => {
				withBuilds(builds, (first, second, world) => {
					first.change(first.join().profile, (data) => plus(data, 9));
					world.wait(7);
					first.server.crash();
					expect(first.coins()).to.equal(100);
					expect(second.join().profile.data.coins).to.equal(109);
				});
			});

			const failsOver = FAILOVER_RELEASES.some((release) => builds.includes(release));

			it(`a holder that is cut off from MessagingService ${failsOver ? "hands over through MemoryStore" : "keeps its lock"}`, () => {
				withBuilds(builds, (first, second, world) => {
					const { profile } = first.join();
					first.server.partition("Messaging");
					world.wait(700);
					first.change(profile, (data) => plus(data, 9));
					const arrival = second.arrive();
					expect(arrival.cause?.type ?? arrival.profile?.data.coins).to.equal(
						failsOver ? 109 : "profile_locked",
					);
					expect(first.holds()).to.equal(!failsOver);
					expect(profile.active).to.equal(!failsOver);
				});
			});

			it("a message that is sent twice with one id is applied once, to an online and an offline player", () => {
				withBuilds(builds, (first, second) => {
					const { profile } = second.join();
					for (const user of [7, 7, 8, 8]) {
						const sent = first.run(() => first.gift!.send(user, 5, { id: "once", waitSeconds: 10 }));
						expect(sent.unwrap()).to.equal("applied");
					}
					sameData([profile.data.coins, second.join(8).profile.data.coins], [105, 105]);
				});
			});
		});
	}

	for (const release of LATER_RELEASES) {
		it(`concurrent transactions of version ${release} and the current one on one lockless key all commit`, () => {
			withBuilds([release, "today"], (old, fresh, world) => {
				const payers = [old, fresh].map((host, place) => {
					const [{ profile }, bank] = [host.join(7 + place), host.bank()];
					return () =>
						host.start(() => {
							while (profile.data.coins > 50) host.pay(profile, bank).unwrap();
						});
				});
				const started = payers.map((pay) => pay());
				world.waitUntil(() => started.every(({ answeredAt }) => answeredAt !== undefined), 300);
				sameData([old.bankCoins(), fresh.bankCoins()], [200, 200]);
			});
		});
	}
};
