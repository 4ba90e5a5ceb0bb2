import { withServer } from "../../../kit/cloud/simulate";
import { thrownBy } from "../assertions";
import { onServer } from "../cloud/helpers";

// What becomes of a transform that breaks.
export = () => {
	describe("UpdateAsync of a data store", () => {
		for (const [what, broken] of [
			["text", "broke"],
			["a table", { broke: true }],
		] as const) {
			it(`returns nil, nil if the transform throws ${what}, without a retry or a write [live]`, () => {
				onServer({}, (store, _server, world) => {
					world.expectThreadErrors.push("Transform function error");
					world.store("Coins").set("k", { coins: 1 });
					let runs = 0;
					const [value, info] = store.UpdateAsync("k", (old) => {
						runs += 1;
						(old as { coins: number }).coins = 99;
						error(broken, 0);
					});
					expect(value).to.equal(undefined);
					expect(info).to.equal(undefined);
					expect(runs).to.equal(1);
					expect((world.store("Coins").get("k") as { coins: number }).coins).to.equal(1);
					expect(world.threadErrors.size()).to.equal(1);
				});
			});
		}

		it("returns nil, nil if the transform yields, without a retry or a later write [live]", () => {
			onServer({}, (store, server, world) => {
				world.expectThreadErrors.push("Transform function error");
				let runs = 0;
				const [value, info] = store.UpdateAsync("k", () => {
					runs += 1;
					server.platform.task.wait();
					return $tuple(2);
				});
				expect(value).to.equal(undefined);
				expect(info).to.equal(undefined);
				server.platform.task.wait(5);
				expect(runs).to.equal(1);
				expect(world.store("Coins").get("k")).to.equal(undefined);
				expect(world.threadErrors.size()).to.equal(1);
			});
		});
	});

	describe("UpdateAsync of MemoryStore", () => {
		it("a transform that throws fails the call with TransformCallbackFailed [live]", () => {
			withServer({}, (server) => {
				server.run(() => {
					const map = server.platform.memoryStores.GetHashMap("map");
					map.SetAsync("k", 1, 60);
					thrownBy(() => map.UpdateAsync("k", () => error("broke", 0), 60), "TransformCallbackFailed");
					expect(map.GetAsync("k")).to.equal(1);
				});
			});
		});
	});
};
