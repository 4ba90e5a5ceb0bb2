import { collectGarbage } from "../../../kit/cloud/garbage";
import { simulate, withServer } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { thrownBy } from "../assertions";

export = () => {
	describe("a world's run", () => {
		it("takes no real time: ten virtual minutes pass at once", () => {
			const world = simulate({}, (running) => running.wait(600));
			expect(world.now()).to.equal(600);
		});

		it("frees a forgotten server, although it had a timer and a subscription", () => {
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

		it("throws the body's error with its traceback", () => {
			thrownBy(() => simulate({}, () => error("the body broke")), "the body broke", "world.spec");
		});

		it("is not part of a server whose services the body calls itself: its waits and errors stay its own", () => {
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

		it("says so when the body waits for something that never comes", () => {
			thrownBy(() => simulate({}, () => coroutine.yield()), "never comes");
		});

		it("says so when the body outlasts its limit while a server goes on for ever", () => {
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
