import { Cloud } from "../../../kit/api";
import { thrownBy } from "../assertions";

const MODULE = "ServerScriptService/Baton/src";

/** Two servers of a cloud, each with a driver of its own copy of Baton. */
function startTwo() {
	const cloud = new Cloud({ services: "fast" });
	const open = () => {
		// The place's own script runs the specs.
		const server = cloud.startServer({ scripts: false });
		const { DataDriver } = server.require<typeof import("../../../src")>(MODULE);
		const driver = server.run(() => {
			const made = new DataDriver({ name: "PlayerData", defaults: { coins: 0 } });
			made.onReady.connect((_, profile) => {
				profile.update((data) => ({ coins: data.coins + 10 }));
			});
			made.attach();
			return made;
		});
		return { server, driver };
	};
	return { cloud, first: open(), second: open() };
}

export = () => {
	describe("the kit's Cloud", () => {
		it("finishes a server.run that only reads from the DataStore cache, although no timer is pending", () => {
			const cloud = new Cloud();
			const server = cloud.startServer({ scripts: false });
			cloud.store("Coins").set("k", 1);
			const read = () =>
				server.run(() => server.game.GetService("DataStoreService").GetDataStore("Coins").GetAsync("k")[0]);
			read();
			cloud.wait(1);
			expect(read()).to.equal(1);
		});

		it("lets players join, hop and leave, and shows what is stored", () => {
			const { cloud, first, second } = startTwo();
			const ann = first.server.join(1, "Ann");
			cloud.wait(5);
			ann.hop(second.server);
			cloud.wait(5);
			ann.leave();
			cloud.wait(5);
			const record = cloud.store("PlayerData").get("Player_1") as { Data: { coins: number } };
			expect(record.Data.coins).to.equal(20);
			expect(ann.isPlaying()).to.equal(false);
		});

		it("counts a kicked player as not playing while they are still in Players, and lets them rejoin", () => {
			const { cloud, first } = startTwo();
			const ann = first.server.join(1, "Ann");
			cloud.wait(5);
			first.server.run(() => ann.player.Kick("bye"));
			cloud.wait(0.5);
			expect(ann.player.Parent).to.be.ok();
			expect(ann.isPlaying()).to.equal(false);
			ann.join();
			cloud.wait(5);
			expect(ann.isPlaying()).to.equal(true);
			expect(first.driver.get(1)?.data.coins).to.equal(20);
		});

		it("keeps running while a spec waits with task.wait", () => {
			const { cloud, first } = startTwo();
			first.server.join(1);
			task.wait(30);
			// The clocks of the spec and of the cloud start apart, so their difference is rounded.
			expect(cloud.now()).to.be.near(30, 0.02);
			expect(cloud.store("PlayerData").get("Player_1")).to.be.ok();
		});

		it("crashAtWrite crashes the server after the write is stored", () => {
			const { cloud, first } = startTwo();
			first.server.crashAtWrite();
			const ann = first.server.join(1);
			cloud.wait(5);
			expect(first.server.isRunning()).to.equal(false);
			expect(ann.isPlaying()).to.equal(false);
			expect(cloud.store("PlayerData").keys().size()).to.equal(1);
			thrownBy(() => first.server.join(2), "is gone");
		});

		it("crashAtWrite does not count Baton's periodic writes to its list of servers", () => {
			const { cloud, first } = startTwo();
			cloud.wait(1);
			first.server.crashAtWrite();
			cloud.wait(400);
			expect(first.server.isRunning()).to.equal(true);
		});

		it("cloud.fail makes a service fail for the given time", () => {
			const { cloud, first } = startTwo();
			cloud.fail("DataStore", 30);
			first.server.join(1);
			cloud.wait(25);
			expect(cloud.store("PlayerData").keys().size()).to.equal(0);
			cloud.wait(60);
			expect(cloud.store("PlayerData").keys().size()).to.equal(1);
		});

		it("throws what a script of the game throws, unless it is expected", () => {
			const cloud = new Cloud();
			const server = cloud.startServer({ scripts: false });
			server.server.spawn(() => error("the shop is closed"));
			thrownBy(() => cloud.wait(5), "the shop is closed");
			cloud.expectError("the shop is open");
			server.server.spawn(() => error("the shop is open"));
			cloud.wait(5);
		});
	});
};
