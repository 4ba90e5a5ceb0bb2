import { simulate } from "../../../kit/cloud/simulate";

export = () => {
	describe("an emulated server's clocks", () => {
		it("follow virtual time, and the monotonic clock has its own starting point", () => {
			simulate({ startTime: 1000000 }, (world) => {
				const first = world.startServer();
				const second = world.startServer();
				const start = first.platform.clock();
				world.wait(90);
				expect(first.platform.clock() - start).to.be.near(90, 1e-6);
				expect(first.platform.time()).to.equal(1000090);
				expect(first.platform.clock() !== second.platform.clock()).to.equal(true);
			});
		});

		it("a wall clock can be wrong and jump either way, unlike the monotonic clock and the store's", () => {
			simulate({ startTime: 1000000 }, (world) => {
				const server = world.startServer({ skew: 3600 });
				const start = server.platform.clock();
				expect(server.platform.time()).to.equal(1003600);
				server.stepClock(-7200);
				expect(server.platform.time()).to.equal(996400);
				world.wait(1);
				expect(server.platform.time()).to.equal(996401);
				expect(server.platform.clock() - start).to.be.near(1, 1e-6);
				const updated = server.run(() => {
					const [, info] = server.platform.dataStores.GetDataStore("Coins").UpdateAsync("k", () => $tuple(1));
					return info!.UpdatedTime / 1000;
				});
				expect(math.abs(updated - 1000001) < 1).to.equal(true);
			});
		});
	});
};
