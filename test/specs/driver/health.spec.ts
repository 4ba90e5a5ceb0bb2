import { health, trade } from "../../../src";
import { create } from "../../../src/dropIn/profileStore";
import { Game, play, playWith } from "../game";

const healthOf = ({ server }: Game) => health(server.platform);

export = () => {
	it("counts a change until the log has it, and makes no request", () => {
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

	it("counts from the oldest unsaved change without a log, and on a lockless key", () => {
		playWith(
			{ driver: { tails: false, autosaveSeconds: 3600, flushSeconds: 3600, lockTtlSeconds: 36000 } },
			(lobby, world) => {
				for (const profile of [
					lobby.join().profile,
					lobby.run(() => lobby.driver.lockless("Guild").unwrap()),
				]) {
					for (const _ of $range(1, 2)) {
						lobby.run(() => profile.update(({ coins }) => ({ coins: coins + 1 })).unwrap());
						world.wait(3);
					}
					expect(healthOf(lobby).unprotectedSeconds).to.be.near(6, 0.2);
					lobby.save(profile).unwrap();
					expect(healthOf(lobby).unprotectedSeconds).to.equal(0);
				}
			},
		);
	});

	it("counts from the first change after a stored trade", () => {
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

	it("reports both stores and a drop-in's changes during an outage, and clears afterwards", () => {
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
			const after = healthOf(lobby);
			expect(`${after.dataStores} ${after.memoryStore} ${after.unprotectedSeconds}`).to.equal("ok ok 0");
		});
	});

	it("reports DataStores until a request succeeds, although none is made for minutes", () => {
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
			world.wait(40);
			expect(healthOf(lobby).dataStores).to.equal("ok");
		});
	});

	it("reports MessagingService for a minute after its last failure", () => {
		play((lobby, world) => {
			new Game(world).attach().join();
			world.faults.add({ service: "Messaging", effect: "failBefore" });
			lobby.arrive();
			expect(healthOf(lobby).messaging).to.equal("failing");
			world.wait(65);
			expect(healthOf(lobby).messaging).to.equal("ok");
		});
	});

	it("reports MemoryStore for as long as heartbeats fail, although reads work", () => {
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

	it("rejects a call with a colon", () => {
		expect(() => health({ health } as never)).to.throw("call health with a dot");
		expect(() => health({} as never)).to.throw("needs no argument");
	});
};
