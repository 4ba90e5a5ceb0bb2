import { must, same } from "../assertions";
import { BOTH_WAYS } from "./builds";
import { plus, sameData, withBuilds } from "./mixedGame";

export = () => {
	it("a player moves between servers on the last release and the current one within 5 s, and loses nothing", () => {
		withBuilds(["released", "today"], (old, fresh, world) => {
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

			it("a holder that is cut off from MessagingService hands over through MemoryStore", () => {
				withBuilds(builds, (first, second, world) => {
					const { profile } = first.join();
					first.server.partition("Messaging");
					world.wait(700);
					first.change(profile, (data) => plus(data, 9));
					const arrival = second.arrive();
					expect(arrival.cause?.type ?? arrival.profile?.data.coins).to.equal(109);
					expect(first.holds()).to.equal(false);
					expect(profile.active).to.equal(false);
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

	it("the last release and the current one take turns in writing a lockless record", () => {
		withBuilds(["released", "today"], (old, fresh) => {
			for (const host of [old, fresh, old, fresh]) {
				const bank = host.bank();
				host.run(() => bank.increment("coins", 1)).unwrap();
				host.save(bank).unwrap();
			}
			sameData([old.bankCoins(), fresh.bankCoins()], [104, 104]);
		});
	});

	it("concurrent transactions of the last release and the current one on one lockless key all commit", () => {
		withBuilds(["released", "today"], (old, fresh, world) => {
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
};
