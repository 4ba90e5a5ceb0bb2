import { health, Profile, receipts, trade } from "../../../src";
import { create } from "../../../src/dropIn/profileStore";
import { Coins, Game, play, playWith } from "../game";
import { withoutRequestBox } from "../handoff/servers";

const healthOf = ({ server }: Game) => health(server.platform);

export = () => {
	it("health().unprotectedSeconds counts a change until it is logged, and makes no request", () => {
		play((lobby, world) => {
			const { profile } = lobby.join();
			world.wait(30.5);
			expect(healthOf(lobby).unprotectedSeconds).to.equal(0);
			lobby.earn(profile, 1);
			world.wait(0.5);
			const calls = world.trace.count();
			expect(healthOf(lobby).unprotectedSeconds).to.be.near(0.5, 0.1);
			expect(world.trace.count()).to.equal(calls);
			world.wait(4);
			expect(healthOf(lobby).unprotectedSeconds).to.equal(0);
		});
	});

	it("unprotectedSeconds counts from the oldest unsaved change if the log is off or the profile is lockless", () => {
		playWith(
			{ driver: { tails: false, autosaveSeconds: 3600, flushSeconds: 3600, lockTtlSeconds: 36000 } },
			(lobby, world) => {
				for (const profile of [
					lobby.join().profile,
					lobby.run(() => lobby.driver.lockless("Guild").unwrap()),
				]) {
					for (const _ of $range(1, 2)) {
						lobby.run(() => (profile as Profile<Coins>).increment("coins", 1).unwrap());
						world.wait(3);
					}
					expect(healthOf(lobby).unprotectedSeconds).to.be.near(6, 0.2);
					lobby.save(profile).unwrap();
					expect(healthOf(lobby).unprotectedSeconds).to.equal(0);
				}
			},
		);
	});

	it("unprotectedSeconds is 0 after a committed trade, and counts from the next change", () => {
		playWith({ driver: { tails: false, autosaveSeconds: 3600, lockTtlSeconds: 36000 } }, (lobby, world) => {
			const [a, b] = [lobby.join().profile, lobby.join(8).profile];
			lobby.run(() => trade(a, b, () => [{ coins: 1 }, { coins: 2 }])).unwrap();
			world.wait(100);
			expect(healthOf(lobby).unprotectedSeconds).to.equal(0);
			lobby.earn(a, 1);
			world.wait(3);
			expect(healthOf(lobby).unprotectedSeconds).to.be.near(3, 0.2);
		});
	});

	it("health() reports both failing stores and a drop-in's unprotected changes in an outage, and recovers afterwards", () => {
		play((lobby, world) => {
			const store = lobby.run(() => create(lobby.server.platform).New("Pets", { pets: 0 }));
			const profile = lobby.run(() => store.StartSessionAsync("Player_7"));
			for (const service of ["DataStore", "MemoryStore"] as const)
				world.faults.add({ service, effect: "failBefore" });
			profile.Data.pets += 1;
			world.wait(30);
			const during = healthOf(lobby);
			expect(`${during.dataStores} ${during.memoryStore} ${during.messaging}`).to.equal("failing failing ok");
			expect(during.unprotectedSeconds >= 20).to.equal(true);
			world.faults.clear();
			world.wait(40);
			expect(healthOf(lobby).unprotectedSeconds).to.equal(0);
			world.wait(60);
			const after = healthOf(lobby);
			expect(`${after.dataStores} ${after.memoryStore} ${after.unprotectedSeconds}`).to.equal("ok ok 0");
		});
	});

	it("health().dataStores stays failing through an outage in which the game makes no calls, and is ok afterwards", () => {
		play((lobby, world) => {
			lobby.join();
			world.wait(10);
			world.faults.add({ service: "DataStore", effect: "failBefore" });
			for (const _ of $range(1, 2)) lobby.run(() => lobby.driver.peek("Player_9"));
			for (const _ of $range(1, 30)) {
				expect(healthOf(lobby).dataStores).to.equal("failing");
				world.wait(30);
			}
			world.faults.clear();
			world.wait(100);
			expect(healthOf(lobby).dataStores).to.equal("ok");
		});
	});

	it("health().dataStores stays failing while 70% of requests fail, and for 60 s afterwards", () => {
		play((lobby, world) => {
			const statuses = ["ok"];
			const watch = (seconds: number): void => {
				for (const _ of $range(1, seconds)) {
					lobby.start(() => lobby.driver.peek("Nobody"));
					world.wait(1);
					const { dataStores } = healthOf(lobby);
					if (dataStores !== statuses[statuses.size() - 1]) statuses.push(dataStores);
				}
			};
			const brownout = world.faults.add({ service: "DataStore", effect: "failBefore", chance: 0.7 });
			watch(120);
			brownout.remove();
			watch(50);
			expect(statuses.join()).to.equal("ok, failing");
			watch(12);
			expect(statuses.join()).to.equal("ok, failing, ok");
		});
	});

	it("health().dataStores is ok right after two failures among many successful requests", () => {
		play((lobby) => {
			const peek = () => lobby.run(() => lobby.driver.peek("Nobody"));
			for (const _ of $range(1, 60)) peek().unwrap();
			const failing = lobby.fault({ effect: "failBefore", count: 2 });
			while (failing.hits < 2) peek();
			peek().unwrap();
			expect(healthOf(lobby).dataStores).to.equal("ok");
		});
	});

	it("unprotectedSeconds includes a redo record's changes once one of its players is saved while the log fails", () => {
		play((lobby, world) => {
			const buyers = [lobby.join(1), lobby.join(2)];
			const process = lobby.run(() => receipts(lobby.driver, { 1: ({ coins }) => ({ coins: coins + 1000 }) }));
			const [first] = buyers.map(({ profile: { key } }) => lobby.fault({ key, effect: "failBefore" }));
			const began = world.now();
			for (const { player, profile } of buyers) {
				lobby.start(() => process({ PlayerId: player.UserId, ProductId: 1, PurchaseId: "a" } as ReceiptInfo));
				lobby.start(() => {
					while (profile.increment("coins", 1).success) world.wait(1);
				});
			}
			world.wait(200);
			expect(healthOf(lobby).unprotectedSeconds < 5).to.equal(true);
			for (const service of ["DataStore", "MemoryStore"] as const)
				world.faults.add({ service, store: "CKTails", effect: "failBefore" });
			world.wait(10);
			expect(healthOf(lobby).unprotectedSeconds < 15).to.equal(true);
			first.remove();
			world.wait(15);
			lobby.save(buyers[0].profile).unwrap();
			expect(healthOf(lobby).unprotectedSeconds).to.be.near(world.now() - began, 1);
			lobby.server.crash();
			world.faults.clear();
			expect(new Game(world).attach().joinUntilIn(2).profile.data.coins).to.equal(0);
		});
	});

	it("unprotectedSeconds is accurate to 4 s for a drop-in's change while both stores hang", () => {
		for (const delay of $range(0, 12)) {
			play((lobby, world) => {
				const store = lobby.run(() => create(lobby.server.platform).New("Pets", { pets: 0 }));
				const profile = lobby.run(() => store.StartSessionAsync("Player_7"));
				world.wait(21);
				for (const service of ["DataStore", "MemoryStore"] as const)
					world.faults.add({ service, effect: "hang" });
				world.wait(delay);
				profile.Data.pets += 1;
				world.wait(20);
				expect(healthOf(lobby).unprotectedSeconds).to.be.near(20, 4);
			});
		}
	});

	it("health().messaging is failing until a minute after MessagingService's last failure", () => {
		play((lobby, world) => {
			const holder = new Game(world).attach();
			holder.join();
			withoutRequestBox(holder);
			world.faults.add({ service: "Messaging", effect: "failBefore" });
			lobby.arrive();
			expect(healthOf(lobby).messaging).to.equal("failing");
			world.wait(65);
			expect(healthOf(lobby).messaging).to.equal("ok");
		});
	});

	it("health().memoryStore is failing for as long as heartbeats fail, although reads work", () => {
		play((lobby, world) => {
			lobby.join();
			world.wait(70);
			world.faults.add({ service: "MemoryStore", op: "SetAsync", effect: "failBefore" });
			world.wait(10);
			for (const _ of $range(1, 20)) {
				expect(healthOf(lobby).memoryStore).to.equal("failing");
				world.wait(1);
			}
		});
	});

	it("health throws if it is called with a colon or an invalid argument", () => {
		expect(() => health({ health } as never)).to.throw("call health with a dot");
		expect(() => health({} as never)).to.throw("needs no argument");
	});
};
