import { collectGarbage } from "../../../kit/cloud/garbage";
import { simulate, withServer } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { thrownBy } from "../assertions";

export = () => {
	describe("running a spec in the emulator", () => {
		it("takes no real time: ten virtual minutes pass at once", () => {
			const world = simulate({}, (running) => running.wait(600));
			expect(world.now()).to.equal(600);
		});

		it("lets a discarded server be garbage-collected, although it had a timer and a subscription", () => {
			simulate({}, (world) => {
				const weak = setmetatable([world.startServer()], { __mode: "v" });
				weak[0].spawn(() => {
					weak[0].platform.messaging.SubscribeAsync("topic", () => {});
					weak[0].task.wait(300);
				});
				world.wait(5);
				weak[0].crash();
				world.startServer();
				world.wait(1);
				world.forgetPast();
				collectGarbage(4);
				expect(weak[0]).to.equal(undefined);
			});
		});

		it("rethrows the spec's error with its traceback", () => {
			thrownBy(() => simulate({}, () => error("the body broke")), "the body broke", "world.spec");
		});

		it("keeps the spec's waits and errors separate from a server whose services it calls directly", () => {
			thrownBy(
				() =>
					withServer({}, (server, world) => {
						server.platform.dataStores.GetDataStore("Coins").GetAsync("k");
						server.crash();
						world.wait(1);
						const second = world.startServer();
						second.platform.dataStores.GetDataStore("Coins").GetAsync("k");
						error(`the body broke at ${world.now() >= 1}`);
					}),
				"the body broke at true",
			);
		});

		it("fails with a clear error if the spec waits for something that never happens", () => {
			thrownBy(() => simulate({}, () => coroutine.yield()), "never comes");
		});

		it("fails with a clear error if the spec exceeds its time limit while a server keeps running", () => {
			thrownBy(
				() =>
					withServer({ maxSeconds: 100 }, (server) => {
						server.spawn(() => {
							for (;;) server.platform.task.wait(1);
						});
						coroutine.yield();
					}),
				"has not ended",
			);
		});

		it("throws an error that ended a server's thread, unless it is expected", () => {
			const body = (world: World): void => {
				const server = world.startServer();
				server.platform.task.delay(1, () => error("the thread broke"));
				world.wait(2);
			};
			thrownBy(() => simulate({}, body), "the thread broke");
			const world = simulate({}, (running) => {
				running.expectThreadErrors.push("the thread broke");
				body(running);
			});
			expect(world.threadErrors.size()).to.equal(1);
		});
	});
};
